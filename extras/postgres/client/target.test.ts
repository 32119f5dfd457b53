/** Every form of DATABASE_URL is read as libpq reads it, or refused with advice and without the password. */
import { expect, test } from "vitest";
import { readTarget, type Target } from "./target";

function read(url: string, env: Record<string, string> = {}): Target {
  const target = readTarget(url, env);
  if (!target.ok) throw new Error(target.error);
  return target.value;
}

test.each([
  ["postgres://db.example/app", "db.example:5432"],
  [" postgresql://u@db.example:6432/app\n", "db.example:6432"],
  ["postgres://a.example:1,b.example,[2001:db8::1]:3/app", "a.example:1 b.example:5432 2001:db8::1:3"],
  ["postgres:///app?host=a.example,b.example&port=7", "a.example:7 b.example:7"],
  ["postgres://u@%2Frun%2Fpg:5433/app", "/run/pg:5433"],
  ["postgres://u:p@/app?host=/run/pg", "/run/pg:5432"],
  ["host = a.example,b.example port=1,2 dbname=app", "a.example:1 b.example:2"],
  ["host=db.example hostaddr=192.0.2.1 dbname=app", "192.0.2.1:5432"],
  ["socket:/run/pg?db=app", "/run/pg:5432"],
  ["/run/pg app", "/run/pg:5432"],
])("the connection string %j selects the database 'app' at %s", (url, hosts) => {
  const target = read(url);
  expect(target.hosts.map(({ address, port }) => `${address}:${port}`).join(" ")).toBe(hosts);
  expect([target.session.database, target.warnings]).toEqual(["app", []]);
});

test.each([
  ["postgres://u:p%40ss%2F%25%C3%A4@h/app", "p@ss/%ä"],
  ["postgres://u:a@b:c@h/app?application_name=x@y", "a@b:c"],
  ["postgres://u:a?b#c+d@h/app", "a?b#c+d"],
  ["postgres://u:100%zz@h/app", "100%zz"],
  ["postgres://h/app?user=u&password=a+b%26c=", "a+b&c="],
  ["host=h user=u password='it\\'s a \\\\ b' dbname=app", "it's a \\ b"],
])("%j has the password %j", (url, password) => {
  expect(read(url)).toMatchObject({ hosts: [{ address: "h" }], session: { user: "u", password, database: "app" } });
});

test.each([
  ["", {}, "prefer"],
  ["", { PGSSLMODE: "verify-full" }, "verify-full"],
  ["sslmode=disable", { PGSSLMODE: "verify-full" }, "disable"],
  ["ssl=true", {}, "require"],
  ["", { PGREQUIRESSL: "1" }, "require"],
  ["", { PGREQUIRESSL: "0" }, "prefer"],
  ["sslmode=no-verify", {}, "require"],
  ["sslrootcert=ca.crt", {}, "require"],
  ["sslrootcert=system", {}, "verify-full"],
])("a Postgres URL with the query string %j and the environment %j uses sslmode %s", (query, env, mode) => {
  expect(read(`postgres://h/app?${query}`, env).tls.mode).toBe(mode);
});

test("without a host in the URL, PGHOST is used, and otherwise the local machine", () => {
  expect(read("dbname=app", { PGHOST: "a,b", PGPORT: "7" }).hosts).toMatchObject([{ port: 7 }, { address: "b" }]);
  expect(read("postgres:///app").hosts.map(({ address }) => address)).toContain("/var/run/postgresql");
});

test("security settings also come from libpq's environment variables", () => {
  const env = { PGCHANNELBINDING: "require", PGREQUIREAUTH: "!password,!md5", PGSSLMINPROTOCOLVERSION: "TLSv1.3" };
  expect(read("postgres://h/app", { ...env, PGCONNECT_TIMEOUT: "3" })).toMatchObject({
    authentication: { needsBinding: true, methods: ["gss", "sspi", "scram-sha-256", "oauth", "none"] },
    tls: { minVersion: "TLSv1.3" },
    connectMs: 3_000,
  });
  expect(readTarget("postgres://h/app", { PGGSSENCMODE: "require" }).ok).toBe(false);
});

test("connect_timeout is in seconds, and a setting without effect is named in a warning", () => {
  expect(read("postgres://h/app?connect_timeout=2&pgbouncer=true")).toMatchObject({
    connectMs: 2_000,
    warnings: ["DATABASE_URL: pgbouncer is not supported and is ignored."],
  });
  expect(read("host=h password=open sesame=1").warnings).toEqual([expect.stringContaining("setting number 3")]);
});

test.each([
  ["mysql://u:sesame@h/app", "want postgres://"],
  ["jdbc:postgresql://h/app?password=sesame", "want postgres://"],
  ["postgres://u:sesame/1@h/app", "%2F"],
  ["postgres://u:123/sesame@h/app", "%2F"],
  ["postgres://u:sesame@2001:db8::1/app", "in brackets"],
  ["postgres://u:sesame@h:70000/app", "1 to 65535"],
  ["host=h password=open sesame", "single quotes"],
  ["host=h password='sesame", "single quotes"],
  ["host=a,b,c port=1,2 password=sesame", "one for each host"],
  ["host=h sslmode= password=sesame", "verify-ca, verify-full"],
  ["postgres://u:sesame@h/app?sslmode=require&sslrootcert=system", "want sslmode=verify-full"],
  ["postgres://u:sesame@h/app?target_session_attrs=standby", "want read-write"],
  ["postgres://u:sesame@h/app?connect_timeout=5s", "whole seconds"],
  ["postgres://u:sesame@h/app?channel_binding=required", "want disable, prefer or require"],
  ["postgres://u:sesame@h/app?require_auth=md5,!password", "all or none"],
  ["postgres://u:sesame@h/app?gssencmode=require", "cannot be enforced"],
  ["postgres://u:sesame@h/app?requirepeer=postgres", "cannot be enforced"],
  ["postgres://u:sesame@h/app?sslcrldir=revoked", "cannot be enforced"],
  ["postgres://u:sesame@h/app?sslcertmode=require", "cannot be enforced"],
  ["postgres://u:sesame@h/app?sslmod=require", "sslmod in DATABASE_URL is an unknown security setting"],
  ["postgres://u:sesame@h/app?channelBinding=require", "unknown security setting"],
  ["host=h password=open sslsesame=1", "setting number 3"],
  ["service=app password=sesame", "written out"],
])("%j is refused with the advice %j", (url, advice) => {
  const target = readTarget(url, {});
  expect(target).toEqual({ ok: false, error: expect.stringContaining(advice) });
  expect(JSON.stringify(target)).not.toContain("sesame");
});

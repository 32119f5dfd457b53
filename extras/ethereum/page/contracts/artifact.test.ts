import { expect, test } from "vitest";
import { beginsLikeArtifact } from "@/extras/ethereum/page/artifactFile";
import { FILE_MIB_MAX, readArtifact } from "./artifact";
import FOUNDRY from "./testing/guestbook.json";

const { abi } = FOUNDRY;
const CODE = FOUNDRY.bytecode.object;
const HARDHAT = { _format: "hh-sol-artifact-1", contractName: "Guestbook", abi, bytecode: CODE, linkReferences: {} };
const TEXT = JSON.stringify(FOUNDRY);

const read = (json: unknown, name = "file.json") => readArtifact(new File([JSON.stringify(json)], name));
const taking = (type: string) => [{ type: "function", name: "f", inputs: [{ type }] }];

test.each([
  ["Foundry", FOUNDRY, "Guestbook"],
  ["Hardhat 2", HARDHAT, "Guestbook"],
  ["Hardhat 3", { ...HARDHAT, _format: "hh3-artifact-1", immutableReferences: {} }, "Guestbook"],
  ["solc", { abi, evm: { bytecode: { object: CODE.slice(2) } } }, "file"],
])("reads the name, the ABI and the code of an artifact of %s", async (_, json, name) => {
  const creation = { isPayable: true, inputs: [{ name: "title_" }, { name: "limit_" }] };
  expect(await read(json)).toMatchObject({ value: { name, abi: { creation }, code: { value: CODE } } });
  expect(beginsLikeArtifact(JSON.stringify(json).slice(0, 1000))).toBe(true);
});

test.each([
  ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16, as PowerShell redirects it", Buffer.from(`\ufeff${TEXT}`, "utf16le")],
])("reads an artifact file encoded in %s", async (_, bytes) => {
  const file = new File([bytes], "a.json");
  expect(await readArtifact(file)).toMatchObject({ value: { code: { value: CODE } } });
  expect(beginsLikeArtifact(await file.text())).toBe(true);
});

const references = { "src/Maths.sol": { Maths: [{ start: 1, length: 20 }] } };
const UNLINKED = `0x73__$${"a".repeat(34)}$__00`;

test.each([
  ["a bare ABI", abi, "only an ABI"],
  ["an interface", { ...HARDHAT, bytecode: "0x" }, "an interface or an abstract contract"],
  ["Hardhat's unlinked code", { ...HARDHAT, bytecode: UNLINKED, linkReferences: references }, "not linked: Maths."],
  [
    "Foundry's unlinked code",
    { abi, bytecode: { object: UNLINKED, linkReferences: references } },
    "not linked: Maths.",
  ],
  ["damaged code", { abi, bytecode: "0x608" }, "not hexadecimal"],
])("an artifact with %s is accepted, with a reason why it cannot be deployed", async (_, json, reason) => {
  expect(await read(json)).toMatchObject({ value: { code: { error: expect.stringContaining(reason) } } });
});

test.each([
  ["a package.json", { name: "my-project" }, "file.json has no ABI. Use out/X.sol/X.json"],
  ["the JSON value null", null, "has no ABI"],
  ["Hardhat's debug file", { _format: "hh-sol-dbg-1", buildInfo: "../a.json" }, "Hardhat's debug file"],
  ["the output of a whole build", { id: "a", input: {}, output: {} }, "a whole build"],
  ["an ABI that is a string", { abi: "[]" }, "it is not a list"],
  ["a human-readable ABI", ["function f()"], "entry 1 is not an object"],
  ["an ABI with an invalid function name", [{ type: "function", name: "<b>" }], "entry 1 has no valid “name”"],
  ["an ABI with the type uint7", taking("uint7"), "“uint7” is not an ABI type"],
  ["an ABI with the type bytes33", taking("bytes33"), "“bytes33” is not an ABI type"],
  ["an ABI with a tuple without components", taking("tuple[]"), "“tuple” is not an ABI type"],
  ["an oversized ABI", Array(2000).fill(taking("bool")[0]), "the limit is 100000"],
  ["an ABI of very many wrong entries", Array(50_000).fill({}), "too many JSON values, want at most 50000"],
])("importing %s as a contract artifact is refused with a reason", async (_, json, reason) => {
  expect(await read(json)).toEqual({ ok: false, error: expect.stringContaining(reason) });
});

test.each([
  [new File([], "a.json"), "a.json is empty."],
  [new File([TEXT.slice(0, 99)], "a.json"), "a.json is not valid JSON"],
  [new File(["[".repeat(5_000)], "a.json"), "a.json is too large to read (got JSON that is nested too deeply"],
  [new File(["contract A {}"], "A.sol"), "A.sol is source code"],
  [new File([new Uint8Array(FILE_MIB_MAX * 2 ** 20 + 1)], "a.json"), "a.json is larger than 16 MiB"],
])("an empty, oversized or non-JSON file is refused with the reason $1", async (file, reason) => {
  expect(await readArtifact(file)).toEqual({ ok: false, error: expect.stringContaining(reason) });
});

test("a contract name is truncated to one line without invisible characters", async () => {
  const artifact = await read({ ...HARDHAT, contractName: `A\u202e\n${"b".repeat(500)}` });
  expect(artifact.ok && artifact.value.name).toMatch(/^A[ -~]{1,63}…$/);
});

test("Roundtable's own proof files and event logs are not mistaken for contract artifacts", () => {
  expect(['{"format":"roundtable-receipt/2"', '{"type":"run"'].map(beginsLikeArtifact)).toEqual([false, false]);
});

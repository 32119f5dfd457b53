import { expect, test } from "vitest";
import { serverlessRefusal } from "./serverless";

test.each([
  ["Vercel", { VERCEL: "1", npm_lifecycle_event: "build" }],
  ["Netlify", { NETLIFY: "true" }],
  ["Netlify", { NETLIFY_LOCAL: "true", npm_lifecycle_event: "build" }],
])("a build on %s is refused with the reason and an alternative", (name, env) => {
  expect(serverlessRefusal(env)).toMatch(new RegExp(`on ${name} .* share no memory.* docs/operating/deploy`));
});

test.each([
  ["on another host", { RENDER: "true", npm_lifecycle_event: "build" }],
  ["of another app's dependency on Vercel", { VERCEL: "1", npm_lifecycle_event: "prepare" }],
  ["of the static sandbox on Netlify", { NETLIFY: "true", npm_lifecycle_event: "export-sandbox" }],
  ["by npm start with a .env file from Vercel", { VERCEL: "1", npm_lifecycle_event: "start" }],
])("a build %s is allowed", (_, env) => {
  expect(serverlessRefusal(env)).toBeNull();
});

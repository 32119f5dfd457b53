import { expect, test } from "vitest";
import { codeIn, commandsIn, headingsIn, linksIn } from "./markdown";

const PAGE = `# \`npm test\`, and more!
See [the *rules*](docs/rules.md#p1 "P1"), [that](https://x.example) and <img src="public/a.webp">. \`one
span\` and [again](#again-1).
## Again
## Again
\`\`\`sh
# no heading
PORT=1 npm start \\
  --x
\`\`\`
`;

test("linksIn returns a page's links to files and headings, and omits external URLs", () => {
  expect(linksIn(PAGE)).toEqual(["docs/rules.md#p1", "public/a.webp", "#again-1"]);
});

test("headings have the anchors that GitHub gives them", () => {
  expect([...headingsIn(PAGE)]).toEqual(["npm-test-and-more", "again", "again-1"]);
});

test("codeIn returns each line of a code block and each inline code span", () => {
  expect(codeIn(PAGE)).toEqual(["npm test", "one span", "# no heading", "PORT=1 npm start    --x"]);
});

test.each([
  ["the npm script", "npm ci && npm test -- unit", [["npm", "test", " -- unit"]]],
  ["the npm script", "npm run sim -- model --json", [["npm", "sim", " -- model --json"]]],
  ["the npm script", `ICE_SERVERS='[{"urls":"a b"}]' npm start`, [["npm", "start", ""]]],
  ["the roundtable command", "npx roundtable verify proof.json", [["roundtable", "verify", " proof.json"]]],
  ["the roundtable command", "roundtable --version", [["roundtable", "", "--version"]]],
  ["no command of this project", "roundtable.submit(x)", []],
  ["no command of this project", "docker build -t roundtable .", []],
  ["no command of this project", "npm pack", []],
])("commandsIn finds %s in the line %j", (_, line, commands) => {
  expect(commandsIn(line).map(({ program, name, args }) => [program, name, args])).toEqual(commands);
});

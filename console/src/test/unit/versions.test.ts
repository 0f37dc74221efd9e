import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";

const read = (file: string) => readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");

it("checks the types against the libraries that Maven bundles", () => {
  const items = read("pom.xml").matchAll(
    /<groupId>[\w.]+?(?:\.at\.(\w+))?<\/groupId><artifactId>([\w-]+)<\/artifactId><version>([\d.]+)</g,
  );
  const bundled = Object.fromEntries([...items].map(([, scope, name = "", version]) => [scope ? `@${scope}/${name}` : name, version]));
  assert.deepEqual(bundled, (JSON.parse(read("package.json")) as { dependencies: unknown }).dependencies);
});

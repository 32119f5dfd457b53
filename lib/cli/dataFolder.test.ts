import { realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { requireVolume } from "./dataFolder";

const IMAGE = { ROUNDTABLE_REQUIRE_VOLUME: "1" };

/** @param mount a path below a new folder, and the type of its file system */
function checkWith(mount: string, env: Record<string, string> = IMAGE): () => void {
  const folder = realpathSync(testFolder());
  const [point, type] = mount.split(" ");
  const list = join(folder, "mountinfo");
  const line = `2 1 8:1 /volumes/seat ${folder.replaceAll(" ", "\\040")}${point} rw master:1 - ${type} /dev/sda1 rw`;
  writeFileSync(list, `1 0 0:40 / / rw - overlay overlay rw\n${line}\n`);
  return () => requireVolume(join(folder, ".data", "7QK4MZ2X"), env, list);
}

test.skipIf(process.platform === "win32")(
  "the image keeps data only on a volume, unless the operator accepts its loss",
  () => {
    expect(checkWith(" ext4")).not.toThrow();
    for (const mount of ["/other ext4", "2 ext4", " tmpfs"]) expect(checkWith(mount)).toThrow(/is not on a volume/);
    expect(checkWith("/other ext4", { ROUNDTABLE_REQUIRE_VOLUME: "0" })).not.toThrow();
    expect(checkWith("/other ext4", {})).not.toThrow();
  },
);

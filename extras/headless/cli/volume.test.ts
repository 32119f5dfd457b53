import { realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { volumeRefusal } from "./volume";

const IMAGE = { ROUNDTABLE_REQUIRE_VOLUME: "1" };

/** @param mount a path below a new folder, and the type of its file system */
function refusalWith(mount: string, env: Record<string, string> = IMAGE): string | null {
  const folder = realpathSync(testFolder());
  const [point, type] = mount.split(" ");
  const list = join(folder, "mountinfo");
  const line = `2 1 8:1 /volumes/seat ${folder.replaceAll(" ", "\\040")}${point} rw master:1 - ${type} /dev/sda1 rw`;
  writeFileSync(list, `1 0 0:40 / / rw - overlay overlay rw\n${line}\n`);
  return volumeRefusal(join(folder, ".data", "7QK4MZ2X"), env, list);
}

test.skipIf(process.platform === "win32")(
  "the image keeps keys only on a volume, unless the operator accepts their loss",
  () => {
    expect(refusalWith(" ext4")).toBeNull();
    for (const mount of ["/other ext4", "2 ext4", " tmpfs"]) expect(refusalWith(mount)).toMatch(/is not on a volume/);
    expect(refusalWith("/other ext4", { ROUNDTABLE_REQUIRE_VOLUME: "0" })).toBeNull();
    expect(refusalWith("/other ext4", {})).toBeNull();
  },
);

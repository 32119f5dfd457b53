/** Follows Playwright's option `video` for the tabs. No public call applies that option to a second context. */
import type { BrowserContextOptions, Page, PlaywrightWorkerOptions, TestInfo, VideoMode } from "@playwright/test";

type Run = Pick<TestInfo, "retry" | "status" | "expectedStatus">;
type Rule = (run: Run) => boolean;

const always: Rule = () => true;
const hasFailed: Rule = ({ status, expectedStatus }) => status !== expectedStatus;
const isRetry: Rule = ({ retry }) => retry > 0;
const isFirstRetry: Rule = ({ retry }) => retry === 1;

const MODES: Readonly<Record<VideoMode | "retry-with-video", { records: Rule; keeps: Rule }>> = {
  off: { records: () => false, keeps: always },
  on: { records: always, keeps: always },
  "on-first-retry": { records: isFirstRetry, keeps: always },
  "retry-with-video": { records: isFirstRetry, keeps: always },
  "on-all-retries": { records: isRetry, keeps: always },
  "retain-on-failure": { records: always, keeps: hasFailed },
  "retain-on-first-failure": { records: (run) => !isRetry(run), keeps: hasFailed },
  "retain-on-failure-and-retries": { records: always, keeps: (run) => hasFailed(run) || isRetry(run) },
};

interface Videos {
  readonly options: BrowserContextOptions;
  add(page: Page): void;
  /** Call this after the context has closed. */
  attach(): Promise<void>;
}

/** Undefined if this run of the test records nothing. */
export function recordVideos(option: PlaywrightWorkerOptions["video"], info: TestInfo): Videos | undefined {
  const { mode, size } = typeof option === "object" ? option : { mode: option, size: undefined };
  // Like Playwright, an unknown mode records nothing.
  const { records, keeps } = MODES[mode] ?? MODES.off;
  if (!records(info)) return undefined;
  const pages: Page[] = [];
  return {
    options: { recordVideo: { dir: info.outputPath(), ...(size && { size }) } },
    add: (page) => void pages.push(page),
    async attach() {
      for (const [at, video] of pages.flatMap((page) => page.video() ?? []).entries()) {
        const path = info.outputPath(`tab-${at + 1}.webm`);
        try {
          if (keeps(info)) {
            await video.saveAs(path);
            info.attachments.push({ name: "video", path, contentType: "video/webm" });
          }
          await video.delete();
        } catch {
          // A page that closes before its first frame has no video.
        }
      }
    },
  };
}

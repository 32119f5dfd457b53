/** The entry of the sandbox that `roundtable export-sandbox` writes (tools/build/staticSandbox.ts). */
import { createRoot } from "react-dom/client";
import { Providers } from "@/components/theme/providers";
import { Broken, ErrorBoundary } from "@/components/ui/errorBoundary";
import { present } from "@/lib/base/assert";
import { SandboxPage } from "./sandboxPage";

const fallback = (error: Error) => (
  <Broken
    title="The sandbox has an error"
    text="Part of this page failed to load or crashed."
    error={error}
    retry={["Load the page again", () => window.location.reload()]}
  />
);

createRoot(present(document.getElementById("page") ?? undefined, "the page's element")).render(
  <Providers nonce={undefined}>
    <ErrorBoundary fallback={fallback}>
      <SandboxPage />
    </ErrorBoundary>
  </Providers>,
);

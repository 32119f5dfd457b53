"use client";
/** Draws the toasts. toaster.tsx loads this module on demand. */
import { type ExternalToast, Toaster as Sonner, toast } from "sonner";

export const show = (kind: "message" | "error", title: string, options?: ExternalToast): void =>
  void toast[kind](title, options);

export const ToastList = ({ shownMs }: { readonly shownMs: number }) => (
  <Sonner
    position="bottom-center"
    duration={shownMs}
    visibleToasts={3}
    toastOptions={{
      unstyled: true,
      classNames: {
        toast:
          "flex w-[min(92vw,26rem)] items-center font-sans gap-3 rounded-lg border border-line bg-raised px-4 py-3 text-base text-ink shadow-pop",
        description: "text-muted text-sm",
        cancelButton: "ml-auto h-7 shrink-0 px-1 text-muted text-sm",
        actionButton: "ml-auto h-7 shrink-0 rounded-md border border-line px-2.5 font-medium text-sm",
      },
    }}
  />
);

/** The text of a form for a transaction, and what happens when the form is submitted. */
import { useRef, useState } from "react";
import { toast } from "@/components/ui/toaster";
import type { Tab } from "@/lib/page/state/tab";

export function useSubmit() {
  const [text, setText] = useState("");
  const isSending = useRef(false);

  /** Resolves to true if the validator has stored the transaction. */
  async function submit(send: Tab["submit"]): Promise<boolean> {
    // The text stays until it is accepted, and sealing it can take longer than a double click.
    if (isSending.current) return false;
    isSending.current = true;
    const sent = await send(text).finally(() => {
      isSending.current = false;
    });
    if (sent.ok) {
      // Keeps what was typed meanwhile.
      setText((now) => (now === text ? "" : now));
      return true;
    }
    const { code, title, text: why, detail } = sent.error;
    toast(title, { description: code === "oversize" || code === "malformed" ? `Not submitted: ${detail}.` : why });
    return false;
  }

  return { text, setText, submit };
}

"use client";
/** The invitation to the table of the four quarters. */
import { InvitationTo } from "@/components/lobby/invitation";
import { Dialog } from "@/components/ui/dialog";

interface InviteDialogProps {
  readonly code: string;
  readonly identity: string;
  readonly onClose: () => void;
}

export const InviteDialog = ({ code, identity, onClose }: InviteDialogProps) => (
  <Dialog
    open
    onOpenChange={onClose}
    title="Invite people to watch"
    description="A visitor gets no seat without your approval."
    className="max-h-[96dvh]! sm:max-w-md"
  >
    <InvitationTo roomCode={code} identity={identity} />
  </Dialog>
);

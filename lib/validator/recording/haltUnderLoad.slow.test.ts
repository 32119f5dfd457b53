import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { certificateFrom } from "@/lib/protocol/chain/certificate";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNetwork, finalHeight } from "@/lib/validator/runtime/testing/testNetwork";
import { checkSignedTrace } from "./checkTrace";
import { haltedFact } from "./describe";
import { createRecorder } from "./recorder";
import { writeRecording } from "./replay";

test("P24: a validator that halts while it records no inputs exports both certificates, and its trace verifies, also after a restart", async () => {
  const network = await createTestNetwork(4);
  onTestFinished(network.stop);
  const [host, ...liars] = [present(network.hosts[0], "a host"), ...network.hosts.slice(1)];
  const isRacing = () => true;
  Object.assign(host, { recorder: createRecorder(host.tracer.seq, isRacing) });
  network.restart(0);
  await present(liars[0], "a host").runner.submit(txOf("pay Ben 5"));
  await network.until(() => finalHeight(host) >= 2);
  expect(host.recorder.recording()).toBeNull();

  const { height, round } = present(host.runner.node.core.tipCertificate, "the newest certificate");
  const votes = liars.map(async ({ seat, keys }) => {
    const vote = { type: "finality", height, round, seat, blockId: "ab".repeat(32) as BlockId } as const;
    return { ...vote, signature: await keys.signing.sign(signedBytes(network.table.networkId, vote)) };
  });
  const certificate = certificateFrom(await Promise.all(votes));
  for (const liar of liars) liar.alter = () => ({ type: "certificate", certificate });
  await network.until(() => host.stops.length > 0);
  for (const stop of host.stops) if (stop.type === "halt") host.tracer.record(haltedFact(stop.certificates));

  const recorded = present(host.recorder.recording(), "a recording");
  expect(recorded.state.core.mode).toMatchObject({ fork: expect.arrayContaining([certificate]) });
  const trace = { events: host.tracer.events, recording: [...writeRecording(recorded)] };
  expect(await checkSignedTrace(trace, network.messageVerifier)).toMatchObject({ ok: true, events: 1 });

  network.restart(0);
  for (const stop of host.stops.slice(1)) if (stop.type === "halt") host.tracer.record(haltedFact(stop.certificates));
  const recording = [...writeRecording(present(host.recorder.recording(), "a recording after the restart"))];
  const restarted = await checkSignedTrace({ events: host.tracer.events, recording }, network.messageVerifier);
  expect(restarted).toMatchObject({ ok: true, events: 1 });
  // The events have the certificates too, for an export that leaves out a large recording.
  const signatures = certificate.signatures.map((signature) => toHex(signature));
  expect(host.tracer.view.halt?.certificates?.[1]).toMatchObject({ blockId: "ab".repeat(32), signatures });
});

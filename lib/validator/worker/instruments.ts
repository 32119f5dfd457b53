/** What the dashboard and the commands add to a validator: faults, and the recording of inputs. An app's worker has neither. */
import { createFaultInjector } from "@/lib/validator/faults/faultInjector";
import { createRecorder } from "@/lib/validator/recording/recorder";
import { writeRecording } from "@/lib/validator/recording/replay";

export const INSTRUMENTS = { createFaultInjector, createRecorder, writeRecording };

export type Instruments = typeof INSTRUMENTS;

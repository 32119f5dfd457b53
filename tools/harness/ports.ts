/** A port for a program that listens later, or that restarts. */
import { present } from "@/lib/base/assert";
import { freePorts } from "@/lib/network/testing/freePorts";

export const freePort = async (): Promise<number> => present((await freePorts(1))[0], "a free port");

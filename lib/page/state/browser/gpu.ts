/** Whether a GPU draws this page. Without one, as in a virtual machine, every frame of an animation costs CPU time. */

let known: boolean | undefined;

export function hasGpu(): boolean {
  if (known !== undefined) return known;
  // https://registry.khronos.org/webgl/specs/latest/1.0/#5.2.1
  const context = document.createElement("canvas").getContext("webgl", { failIfMajorPerformanceCaveat: true });
  const info = context?.getExtension("WEBGL_debug_renderer_info");
  // A browser that is told to use a software renderer reports no caveat.
  known = context !== null && !(info && SOFTWARE.test(context.getParameter(info.UNMASKED_RENDERER_WEBGL)));
  context?.getExtension("WEBGL_lose_context")?.loseContext();
  return known;
}

const SOFTWARE = /swiftshader|llvmpipe|basic render/i;

/** False until an animation has asked {@link hasGpu}, because the question itself costs a tenth of a second. */
export const lacksGpu = (): boolean => known === false;

/** Addresses may carry the password of a reverse proxy, which must not reach a message or a log. */

/** The text without the user name and password of any address in it, also of one that lacks its scheme. */
export const withoutPassword = (text: string): string =>
  text.replace(/\S+/g, (word) => {
    const at = word.lastIndexOf("@");
    if (at < 0 || !word.slice(0, at).includes(":")) return word;
    const scheme = word.slice(0, at).indexOf("://");
    return word.slice(0, scheme < 0 ? 0 : scheme + 3) + word.slice(at + 1);
  });

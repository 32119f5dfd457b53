/** Remembers results that cannot change, separately for each provider. */
import { remember } from "@/lib/base/recent";
import type { Provider } from "./rpc";

/** Concurrent calls share one read. A failure and the result null are not remembered. */
export function cached<K, T>(
  sizeMax: number,
  read: (provider: Provider, key: K) => Promise<T>,
): (provider: Provider, key: K) => Promise<T> {
  const caches = new WeakMap<Provider, Map<K, Promise<T>>>();
  return (provider, key) => {
    const cache = caches.get(provider) ?? new Map<K, Promise<T>>();
    caches.set(provider, cache);
    const result = cache.get(key) ?? read(provider, key);
    remember(cache, key, result, sizeMax);
    result.then(
      (value) => value === null && cache.delete(key),
      () => cache.delete(key),
    );
    return result;
  };
}

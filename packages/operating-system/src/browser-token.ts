/** The parts of a browser's `window` that keep a page token. */
interface BrowserWindow {
  readonly location: { readonly href: string }
  readonly history: { replaceState(state: null, unused: string, url: string): void }
  readonly localStorage: {
    getItem(key: string): string | null
    setItem(key: string, value: string): void
  }
}

/**
 * Moves a page token from the address bar into the browser's storage, and returns the token that the browser has.
 * The storage belongs to one port, whereas a browser would send a cookie to every port of 127.0.0.1.
 *
 * A Bitcoin node serves the source of this function, so the function must use nothing else from this module.
 * @param key the token's key in the storage
 */
export function keepToken(window: BrowserWindow, key: string): string | undefined {
  const url = new URL(window.location.href)
  const given = url.searchParams.get('token') ?? undefined
  try {
    if (given === undefined) return window.localStorage.getItem(key) ?? undefined
    window.localStorage.setItem(key, given)
    url.searchParams.delete('token')
    window.history.replaceState(null, '', url.href)
  } catch {
    // The browser blocks storage, so the token stays in the address, where a reload finds it.
  }
  return given
}

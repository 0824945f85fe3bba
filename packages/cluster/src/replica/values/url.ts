// The versions of Node.js follow different editions of the URL standard, and a state moves between them.

const placeholderHost = 'foreign-host.invalid'
const hosts = new WeakMap<URL, string>()

/**
 * A URL whose host another version of Node.js accepted, and this version refuses. The rules for international domain
 * names have changed in both directions. It is parsed with a placeholder, and shows the real host in its place.
 */
export class ForeignUrl extends URL {
  override toString(): string {
    return this.href
  }

  override toJSON(): string {
    return this.href
  }
}

for (const name of ['href', 'origin', 'host', 'hostname'] as const) {
  Object.defineProperty(ForeignUrl.prototype, name, {
    ...Object.getOwnPropertyDescriptor(URL.prototype, name),
    get(this: URL): string {
      const text = Reflect.get(URL.prototype, name, this)
      return text.replace(placeholderHost, () => hosts.get(this) as string)
    },
  })
}

/** Parses the `href` of a URL, whichever version of Node.js wrote it. @throws TypeError if it is no URL */
export function urlOf(href: string): URL {
  try {
    return new URL(href)
  } catch (error) {
    const [, before, host, after] = /^([^:]+:\/\/(?:[^/@]*@)?)([^/:]+)(.*)$/.exec(href) ?? []
    if (host === undefined) throw error
    const url = new ForeignUrl(before + placeholderHost + after)
    hosts.set(url, host)
    return url
  }
}

/**
 * A spelling of a URL that is the same on all versions of Node.js, and before and after a snapshot. Since Node.js 24,
 * a `^` in a path and a space at the end of a path are escaped. A setter can leave a URL that parses as another one.
 */
export function comparableHref(href: string): string {
  return urlOf(href).href.replace(/^[^?#]*/, (head) =>
    head.replaceAll('^', '%5E').replace(/ $/, '%20'),
  )
}

import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'

/** The host that an HTTP request names, in lower case and without the port. Browsers always name one. */
export function hostOf({ host = 'localhost' }: IncomingHttpHeaders): string {
  return host
    .toLowerCase()
    .replace(/:\d+$/, '')
    .replace(/^\[|\]$/g, '')
}

/** Whether a browser reaches the host without DNS, so that no web site can rebind it to this machine. */
export function isLocalhostOrAddress(host: string): boolean {
  return host === 'localhost' || isIP(host) !== 0
}

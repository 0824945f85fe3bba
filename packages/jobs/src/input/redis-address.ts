import { UsageError } from '@quorate/primitives/usage-error'

/** Unlike a command line, the environment is hidden from the other users of a machine. */
export const passwordVariable = 'QUORATE_REDIS_PASSWORD'

/** Where a Redis server is, and how to log in. */
export interface RedisAddress {
  /** The URL to connect to. It may contain the password, so it is never shown. */
  readonly url: string
  readonly hostAndPort: string
  /** The URL with its user and database, but without the password. */
  readonly publicUrl: string
  readonly hasPassword: boolean
}

/**
 * Parses the value of `--redis`. A password in it takes precedence over the one in the environment.
 * @throws UsageError if it is invalid; the message does not quote it
 */
export function parseRedisAddress(
  text: string,
  defaultPassword = process.env[passwordVariable],
): RedisAddress {
  const url = validUrl(text.replace(/^valkey(s?):/, 'redis$1:'))
  // The query may have the credentials too. A cluster's connections look for them only before the host.
  url.username ||= encodeURIComponent(url.searchParams.get('username') ?? '')
  url.password ||= encodeURIComponent(url.searchParams.get('password') ?? defaultPassword ?? '')
  for (const name of ['username', 'password']) url.searchParams.delete(name)
  const hasPassword = url.password !== ''
  const shown = new URL(url)
  shown.password = ''
  // Without a password the user is not sent, and may be a password that lacks its colon.
  if (!hasPassword) shown.username = ''
  return {
    url: url.href,
    hostAndPort: `${url.hostname}:${url.port || 6379}`,
    publicUrl: shown.href,
    hasPassword,
  }
}

/** A word of a command line, without the password of the Redis URL that it may contain, valid or not. */
export function withoutRedisPassword(word: string): string {
  return word
    .replace(/\b((?:redis|valkey)s?:\/\/[^:]*):.*@/is, '$1@')
    .replace(/\b((?:redis|valkey)s?:\/\/.*[?&])password=[^&]*&?/is, '$1')
    .replace('://@', '://')
}

function validUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (/^rediss?:\/\/.*@/s.test(text) && !(url && hasEncodedCredentials(url)))
    throw new UsageError(
      `--redis is not a valid URL: percent-encode special characters in its password, such as %25 for %, or put the password in ${passwordVariable}`,
    )
  if (!url || !/^rediss?:$/.test(url.protocol) || url.hostname === '')
    throw new UsageError('--redis must be an address such as redis://127.0.0.1:6379')
  if (!/^(\/\d*)?\/?$/.test(url.pathname))
    throw new UsageError('--redis must give its database as a number, as in redis://HOST:6379/3')
  return url
}

function hasEncodedCredentials({ username, password, pathname, searchParams, hash }: URL): boolean {
  // A bare `/`, `?` or `#` ends the host early, so that a part of the password would be shown as the port.
  if ([pathname, ...searchParams.keys(), hash].some((part) => part.includes('@'))) return false
  try {
    decodeURIComponent(`${username}:${password}`)
    return true
  } catch {
    return false
  }
}

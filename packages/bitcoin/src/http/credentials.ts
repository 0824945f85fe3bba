import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'

/** The name that clients of Bitcoin Core use with the password of a cookie file. */
const cookieUser = '__cookie__'

/** The user name and password for JSON-RPC, checked as in Bitcoin Core. */
export class Credentials {
  readonly user: string
  readonly password: string

  /** The default password is random, as in a cookie file. */
  constructor(user = cookieUser, password = randomBytes(32).toString('hex')) {
    this.user = user
    this.password = password
  }

  /** The line of a cookie file. */
  get cookie(): string {
    return `${this.user}:${this.password}`
  }

  /** @param header the request's `Authorization` header */
  authorizes(header: string | undefined): boolean {
    const [scheme, encoded = ''] = (header ?? '').split(' ')
    if (scheme !== 'Basic') return false
    const digest = (text: string) => createHash('sha256').update(text).digest()
    const given = Buffer.from(encoded, 'base64').toString('utf8')
    return timingSafeEqual(digest(given), digest(this.cookie))
  }
}

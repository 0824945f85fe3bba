import { createHmac, randomBytes } from 'node:crypto'
import { isSameSecret } from '@quorate/operating-system/same-secret'

/** The name that clients of Bitcoin Core use with the password of a cookie file. */
const cookieUser = '__cookie__'

/** The user names and passwords for JSON-RPC, checked as in Bitcoin Core. */
export class Credentials {
  readonly user: string
  readonly password: string
  readonly #others: readonly { user: string; salt: string; hash: string }[]

  /**
   * The default password is random, as in a cookie file.
   * @param rpcauth further users, each as `USER:SALT$HASH`
   * @throws RangeError if one of those is malformed
   */
  constructor(
    user = cookieUser,
    password = randomBytes(32).toString('hex'),
    rpcauth: readonly string[] = [],
  ) {
    this.user = user
    this.password = password
    this.#others = rpcauth.map((line) => {
      const [, name, salt = '', hash = ''] = /^([^:]*):([^:$]*)\$([^:$]*)$/.exec(line) ?? []
      if (name === undefined) throw new RangeError('rpcauth must have the form USER:SALT$HASH')
      return { user: name, salt, hash }
    })
  }

  /** The line of a cookie file. */
  get cookie(): string {
    return `${this.user}:${this.password}`
  }

  /** @param header the request's `Authorization` header */
  authorizes(header: string | undefined): boolean {
    const [scheme, encoded = ''] = (header ?? '').split(' ')
    if (scheme !== 'Basic') return false
    const given = Buffer.from(encoded, 'base64').toString('utf8')
    return (
      isSameSecret(given, this.cookie) ||
      this.#others.some(({ user, salt, hash }) => {
        const password = given.slice(user.length + 1)
        const hmac = createHmac('sha256', salt).update(password).digest('hex')
        return given.startsWith(`${user}:`) && isSameSecret(hmac, hash)
      })
    )
  }
}

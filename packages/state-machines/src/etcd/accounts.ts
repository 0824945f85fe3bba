import {
  bytes,
  enumeration,
  flag,
  int64,
  list,
  type MessageOf,
  message,
  nested,
  text,
} from './protobuf.ts'
import { Refusal, refusal } from './refusal.ts'

/** The name of the user, and of the role, that may do anything. */
export const root = 'root'

export const permission = message({
  permType: enumeration(1, ['READ', 'WRITE', 'READWRITE']),
  key: bytes(2),
  rangeEnd: bytes(3),
})
export type Permission = MessageOf<typeof permission>

/** Only the digest of a token is kept, so that a backup does not leak credentials. */
const login = message({ digest: bytes(1), atMs: int64(2) })
/** Beyond this limit, a login invalidates the user's oldest token. */
const maxLoginsPerUser = 2_000

export const accountActions = {
  enable: 1,
  disable: 2,
  /** Makes the root user with this password and enables authentication, unless it is enabled already. */
  secure: 3,
  logIn: 4,
  addUser: 5,
  deleteUser: 6,
  changePassword: 7,
  grantRole: 8,
  revokeRole: 9,
  addRole: 10,
  deleteRole: 11,
  grantPermission: 12,
  revokePermission: 13,
} as const

/** A change as the log holds it: passwords are hashed before they are proposed. */
export const accountChange = message({
  action: int64(1),
  user: text(2),
  role: text(3),
  passwordHash: text(4),
  permission: nested(5, permission),
  login: nested(6, login),
})
export type AccountChange = MessageOf<typeof accountChange>

const savedUser = message({
  name: text(1),
  passwordHash: text(2),
  roles: list(text(3)),
  logins: list(nested(4, login)),
})
const savedRole = message({ name: text(1), permissions: list(nested(2, permission)) })
export const savedAccounts = message({
  isEnabled: flag(1),
  revision: int64(2),
  users: list(nested(3, savedUser)),
  roles: list(nested(4, savedRole)),
})

interface User {
  /** Empty for a user who is known by certificate only. */
  passwordHash: string
  roles: readonly string[]
  /** The issue time of each token, by digest, oldest first. */
  readonly logins: Map<string, number>
}

/** Users, roles and logins: the replicated part of authentication. */
export class Accounts {
  isEnabled = false
  /** Counts the changes, except logins. */
  revision = 0
  readonly users = new Map<string, User>()
  readonly roles = new Map<string, readonly Permission[]>()

  constructor(saved?: MessageOf<typeof savedAccounts>) {
    if (saved === undefined) return
    this.isEnabled = saved.isEnabled
    this.revision = saved.revision
    for (const { name, permissions } of saved.roles) this.roles.set(name, permissions)
    for (const { name, passwordHash, roles, logins } of saved.users) {
      this.users.set(name, {
        passwordHash,
        roles,
        logins: new Map(logins.map(({ digest, atMs }) => [digest, atMs])),
      })
    }
  }

  saved(): MessageOf<typeof savedAccounts> {
    const users = [...this.users.keys()].sort().map((name) => {
      const { passwordHash, roles, logins } = this.user(name)
      return {
        name,
        passwordHash,
        roles,
        logins: [...logins].map(([digest, atMs]) => ({ digest, atMs })),
      }
    })
    const roles = [...this.roles.keys()]
      .sort()
      .map((name) => ({ name, permissions: this.role(name) }))
    return { isEnabled: this.isEnabled, revision: this.revision, users, roles }
  }

  /** @throws Refusal */
  user(name: string): User {
    const user = this.users.get(name)
    if (user === undefined) throw refusal('userMissing')
    return user
  }

  /** @throws Refusal */
  role(name: string): readonly Permission[] {
    const permissions = this.roles.get(name)
    if (permissions === undefined) throw refusal('roleMissing')
    return permissions
  }

  /** @throws Refusal */
  apply(change: AccountChange): void {
    const actions = Object.keys(accountActions) as (keyof typeof accountActions)[]
    const action = actions.find((name) => accountActions[name] === change.action)
    if (action === undefined) throw new Refusal(3, `${change.action} is not a change of accounts`)
    this[action](change)
    if (action !== 'logIn') this.revision += 1
  }

  enable(): void {
    if (!this.users.has(root)) throw refusal('rootMissing')
    if (!this.user(root).roles.includes(root)) throw refusal('rootRoleMissing')
    this.isEnabled = true
  }

  disable(): void {
    this.isEnabled = false
    for (const { logins } of this.users.values()) logins.clear()
  }

  secure({ passwordHash }: AccountChange): void {
    if (this.isEnabled) return
    this.users.set(root, { passwordHash, roles: [root], logins: new Map() })
    if (!this.roles.has(root)) this.roles.set(root, [])
    this.enable()
  }

  logIn({ user: name, passwordHash, login }: AccountChange): void {
    if (!this.isEnabled) throw refusal('authenticationOff')
    const user = this.users.get(name)
    // The password may have changed while it was being checked.
    if (user?.passwordHash !== passwordHash || login === undefined) throw refusal('wrongPassword')
    user.logins.set(login.digest, login.atMs)
    const [oldest = ''] = user.logins.keys()
    if (user.logins.size > maxLoginsPerUser) user.logins.delete(oldest)
  }

  addUser({ user, passwordHash }: AccountChange): void {
    if (user === '') throw refusal('userEmpty')
    if (this.users.has(user)) throw refusal('userExists')
    this.users.set(user, { passwordHash, roles: [], logins: new Map() })
  }

  deleteUser({ user }: AccountChange): void {
    if (this.isEnabled && user === root) throw refusal('rootNeeded')
    if (!this.users.delete(user)) throw refusal('userMissing')
  }

  changePassword({ user: name, passwordHash }: AccountChange): void {
    const user = this.user(name)
    user.passwordHash = passwordHash
    user.logins.clear()
  }

  grantRole({ user: name, role }: AccountChange): void {
    const user = this.user(name)
    if (role !== root && !this.roles.has(role)) throw refusal('roleMissing')
    if (!user.roles.includes(role)) user.roles = [...user.roles, role].sort()
  }

  revokeRole({ user: name, role }: AccountChange): void {
    if (this.isEnabled && name === root && role === root) throw refusal('rootNeeded')
    const user = this.user(name)
    if (!user.roles.includes(role)) throw refusal('roleNotGranted')
    user.roles = user.roles.filter((other) => other !== role)
  }

  addRole({ role }: AccountChange): void {
    if (role === '') throw refusal('roleEmpty')
    if (this.roles.has(role)) throw refusal('roleExists')
    this.roles.set(role, [])
  }

  deleteRole({ role }: AccountChange): void {
    if (this.isEnabled && role === root) throw refusal('rootNeeded')
    if (!this.roles.delete(role)) throw refusal('roleMissing')
    for (const user of this.users.values())
      user.roles = user.roles.filter((other) => other !== role)
  }

  grantPermission({ role, permission }: AccountChange): void {
    if (permission === undefined) throw refusal('permissionMissing')
    this.roles.set(role, [...without(this.role(role), permission), permission].sort(byKey))
  }

  revokePermission({ role, permission }: AccountChange): void {
    const left = without(this.role(role), permission)
    if (left.length === this.role(role).length) throw refusal('permissionNotGranted')
    this.roles.set(role, left)
  }
}

function without(permissions: readonly Permission[], range: Permission | undefined): Permission[] {
  return permissions.filter(
    ({ key, rangeEnd }) => key !== range?.key || rangeEnd !== range.rangeEnd,
  )
}

export function byKey(left: Permission, right: Permission): number {
  return Number(left.key > right.key) - Number(left.key < right.key)
}

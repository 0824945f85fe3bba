import {
  type AccountChange,
  accountActions,
  accountChange,
  bytes,
  calls,
  flag,
  header,
  int64,
  list,
  type Message,
  message,
  nested,
  permission,
  text,
} from '@quorate/state-machines/etcd'
import {
  authenticateRequest,
  authenticateResponse,
  empty,
  headerOnly,
} from '../../wire/etcd-api.ts'
import { CallError, codes } from '../../wire/method.ts'
import type { Authenticator } from '../authenticator.ts'
import type { Backend } from '../backend.ts'
import { type Call, type Handlers, unary } from '../handler.ts'
import type { PeerProtection } from '../peer-protection.ts'

const byName = message({ name: text(1) })
const byRole = message({ role: text(1) })
const newUser = message({
  name: text(1),
  password: text(2),
  options: nested(3, message({ noPassword: flag(1) })),
})
const roleGrant = message({ user: text(1), role: text(2) })
const roleRevocation = message({ name: text(1), role: text(2) })
const permissionGrant = message({ name: text(1), perm: nested(2, permission) })
const permissionRevocation = message({ role: text(1), key: bytes(2), rangeEnd: bytes(3) })
const userList = message({ header, users: list(text(2)) })
const roleList = message({ header, roles: list(text(2)) })
const permissionList = message({ header, perm: list(nested(2, permission)) })
const status = message({ header, enabled: flag(2), authRevision: int64(3) })

type Change = Partial<AccountChange>

export function authHandlers(
  backend: Backend,
  authenticator: Authenticator,
  peers: PeerProtection,
): Handlers {
  const handlers = { ...changes(backend, authenticator, peers), ...queries(backend, authenticator) }
  return Object.fromEntries(
    Object.entries(handlers).map(([name, handler]) => [`/etcdserverpb.Auth/${name}`, handler]),
  )
}

function changes(
  backend: Backend,
  { passwords, isMandatory }: Authenticator,
  peers: PeerProtection,
): Handlers {
  const change = <T>(
    action: keyof typeof accountActions,
    type: Message<T>,
    changeOf: (request: T, call: Call) => Change | Promise<Change>,
  ) =>
    unary('root', type, headerOnly, async (request, call) => {
      const full = { ...(await changeOf(request, call)), action: accountActions[action] }
      return await backend.write(call, calls.accounts, accountChange.encode(full))
    })
  // Nobody can log in with an empty password.
  const credentials = async (user: string, password: string, call: Call) => ({
    user,
    passwordHash: password && (await passwords.hash(password, call)),
  })
  return {
    AuthEnable: change('enable', empty, () => {
      peers.checkBeforeEnabling()
      return {}
    }),
    AuthDisable: change('disable', empty, () => {
      if (!isMandatory) return {}
      throw new CallError(
        codes.failedPrecondition,
        'authentication stays enabled: this node runs with --root-password-file',
      )
    }),
    UserAdd: change('addUser', newUser, ({ name, password, options }, call) =>
      credentials(name, options?.noPassword ? '' : password, call),
    ),
    UserChangePassword: change(
      'changePassword',
      authenticateRequest,
      async ({ name, password }, call) => {
        // Setting the same password again keeps its hash, on which the user's open streams depend.
        const passwordHash = backend.store.accounts.users.get(name)?.passwordHash ?? ''
        const isSame = await passwords.matches(password, passwordHash, call)
        return isSame ? { user: name, passwordHash } : await credentials(name, password, call)
      },
    ),
    UserDelete: change('deleteUser', byName, ({ name }) => ({ user: name })),
    UserGrantRole: change('grantRole', roleGrant, (request) => request),
    UserRevokeRole: change('revokeRole', roleRevocation, ({ name, role }) => ({
      user: name,
      role,
    })),
    RoleAdd: change('addRole', byName, ({ name }) => ({ role: name })),
    RoleDelete: change('deleteRole', byRole, (request) => request),
    RoleGrantPermission: change('grantPermission', permissionGrant, ({ name, perm }) => {
      if (perm && coversNoKey(perm))
        throw new CallError(codes.invalidArgument, 'etcdserver: invalid auth management')
      return { role: name, permission: perm }
    }),
    RoleRevokePermission: change(
      'revokePermission',
      permissionRevocation,
      ({ role, ...range }) => ({ role, permission: { ...range, permType: 0 } }),
    ),
  }
}

function coversNoKey({ key, rangeEnd }: { key: string; rangeEnd: string }): boolean {
  return key === '' || (rangeEnd !== '' && rangeEnd !== '\0' && rangeEnd <= key)
}

function queries(backend: Backend, authenticator: Authenticator): Handlers {
  const { store } = backend
  const reply = <T>(content: T) => ({ ...content, header: backend.header() })
  return {
    Authenticate: unary(
      'anybody',
      authenticateRequest,
      authenticateResponse,
      async ({ name, password }, { caller }) =>
        reply({ token: await authenticator.logIn(name, password, caller) }),
    ),
    AuthStatus: unary('root', empty, status, () =>
      reply({ enabled: store.accounts.isEnabled, authRevision: store.accounts.revision }),
    ),
    UserList: unary('root', empty, userList, () =>
      reply({ users: [...store.accounts.users.keys()].sort() }),
    ),
    RoleList: unary('root', empty, roleList, () =>
      reply({ roles: [...store.accounts.roles.keys()].sort() }),
    ),
    UserGet: unary('users', byName, roleList, ({ name }, call) =>
      backend.read(call, () => {
        if (name !== call.user()) store.rightsOf(call.user()).demandRoot()
        return reply({ roles: store.accounts.user(name).roles })
      }),
    ),
    RoleGet: unary('users', byRole, permissionList, ({ role }, call) =>
      backend.read(call, () => {
        const isOwn = store.accounts.users.get(call.user())?.roles.includes(role)
        if (!isOwn) store.rightsOf(call.user()).demandRoot()
        return reply({ perm: store.accounts.role(role) })
      }),
    ),
  }
}

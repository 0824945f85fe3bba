/** A refused request: a gRPC status code, and the exact message that etcd clients match on. */
export class Refusal extends Error {
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.name = 'Refusal'
    this.code = code
  }
}

export const refusals = {
  keyMissing: [3, 'etcdserver: key is not provided'],
  keyNotFound: [3, 'etcdserver: key not found'],
  valueGiven: [3, 'etcdserver: value is provided'],
  leaseGiven: [3, 'etcdserver: lease is provided'],
  tooManyOperations: [3, 'etcdserver: too many operations in txn request'],
  duplicateKey: [3, 'etcdserver: duplicate key given in txn request'],
  compacted: [11, 'etcdserver: mvcc: required revision has been compacted'],
  futureRevision: [11, 'etcdserver: mvcc: required revision is a future revision'],
  leaseMissing: [5, 'etcdserver: requested lease not found'],
  leaseExists: [9, 'etcdserver: lease already exists'],
  leaseTooLong: [11, 'etcdserver: too large lease TTL'],
  noSpace: [8, 'etcdserver: mvcc: database space exceeded'],
  corrupt: [15, 'etcdserver: corrupt cluster'],
  rootMissing: [9, 'etcdserver: root user does not exist'],
  rootRoleMissing: [9, 'etcdserver: root user does not have root role'],
  userExists: [9, 'etcdserver: user name already exists'],
  userEmpty: [3, 'etcdserver: user name is empty'],
  userMissing: [9, 'etcdserver: user name not found'],
  roleExists: [9, 'etcdserver: role name already exists'],
  roleEmpty: [3, 'etcdserver: role name is empty'],
  roleMissing: [9, 'etcdserver: role name not found'],
  roleNotGranted: [9, 'etcdserver: role is not granted to the user'],
  permissionMissing: [3, 'etcdserver: permission not given'],
  permissionNotGranted: [9, 'etcdserver: permission is not granted to the role'],
  permissionDenied: [7, 'etcdserver: permission denied'],
  wrongPassword: [3, 'etcdserver: authentication failed, invalid user ID or password'],
  invalidToken: [16, 'etcdserver: invalid auth token'],
  authenticationOff: [9, 'etcdserver: authentication is not enabled'],
  rootNeeded: [3, 'etcdserver: invalid auth management'],
} as const satisfies { readonly [name: string]: readonly [code: number, text: string] }

export function refusal(name: keyof typeof refusals): Refusal {
  const [code, text] = refusals[name]
  return new Refusal(code, text)
}

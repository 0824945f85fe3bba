import { type Accounts, byKey, type Permission, root } from './accounts.ts'
import type { Cost } from './cost.ts'
import { type KeyRange, rangeOf } from './key-range.ts'
import type { Leases } from './leases.ts'
import type { Operation } from './messages.ts'
import { refusal } from './refusal.ts'

const permissionTypes = { read: 0, write: 1, both: 2 } as const
type Access = 'read' | 'write'

/** The current permissions of one user. Each `demand` method throws a `Refusal` if permission is denied. */
export class Permissions {
  /** In the order of their keys; undefined if anything is allowed. */
  private readonly permissions: readonly Permission[] | undefined
  private readonly leases: Leases

  /**
   * @param user undefined for a node itself
   * @throws Refusal if authentication is enabled and there is no such user
   */
  constructor(accounts: Accounts, leases: Leases, user: string | undefined) {
    this.leases = leases
    if (user === undefined || !accounts.isEnabled) return
    if (user === '') throw refusal('userEmpty')
    const roles = accounts.users.get(user)?.roles
    if (roles === undefined) throw refusal('permissionDenied')
    if (roles.includes(root)) return
    this.permissions = roles.flatMap((role) => accounts.role(role)).sort(byKey)
  }

  demandRoot(): void {
    if (this.permissions) throw refusal('permissionDenied')
  }

  /** Several permissions may cover the range together. */
  demand(access: Access, { start, end }: KeyRange): void {
    if (this.permissions === undefined) return
    let covered = start
    for (const permission of this.permissions) {
      const { permType } = permission
      if (permType !== permissionTypes[access] && permType !== permissionTypes.both) continue
      const granted = rangeOf(permission)
      if (granted.start > covered) break
      if (granted.end === undefined) return
      if (granted.end <= covered) continue
      covered = granted.end
      if (end !== undefined && covered >= end) return
    }
    throw refusal('permissionDenied')
  }

  /** Requires access to every key of a lease. */
  demandLease(access: Access, id: bigint): void {
    if (this.permissions === undefined) return
    for (const key of this.leases.get(id)?.keys ?? [])
      this.demand(access, rangeOf({ key, rangeEnd: '' }))
  }

  /** Both branches of a transaction must be allowed, whichever is taken. */
  demandOperation(operation: Partial<Operation>, cost: Cost): void {
    if (this.permissions === undefined) return
    const leases = new Set<bigint>()
    this.demandKeys(operation, leases)
    for (const id of leases) {
      // Checking a key costs less than looking it up.
      cost.touch((this.leases.get(id)?.keys.size ?? 0) / 4)
      this.demandLease('write', id)
    }
  }

  private demandKeys(operation: Partial<Operation>, leases: Set<bigint>): void {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation
    if (requestRange) this.demand('read', rangeOf(requestRange))
    if (requestPut) leases.add(requestPut.lease)
    const change = requestPut ? { ...requestPut, rangeEnd: '' } : requestDeleteRange
    if (change) this.demand('write', rangeOf(change))
    if (change?.prevKv) this.demand('read', rangeOf(change))
    if (requestTxn === undefined) return
    for (const comparison of requestTxn.compare) this.demand('read', rangeOf(comparison))
    for (const inner of [...requestTxn.success, ...requestTxn.failure])
      this.demandKeys(inner, leases)
  }
}

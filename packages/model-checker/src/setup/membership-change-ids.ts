import type { RequestId } from '@quorate/protocol-api'
import { firstClientAfter } from '../world/clients.ts'

/**
 * The ids of the membership changes that the deep search may request. Each has a client of its own, whose number
 * follows those of the world's `commands` and `clients`.
 */
export function membershipChangeIds(
  commands: readonly { readonly request: RequestId }[],
  clients: number,
  changes = 0,
): RequestId[] {
  const first = firstClientAfter(commands) + clients
  return Array.from({ length: changes }, (_, i) => ({ client: first + i, sequence: 1 }))
}

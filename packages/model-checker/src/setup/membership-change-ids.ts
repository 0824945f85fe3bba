import type { RequestId } from '@quorate/protocol-api'

/**
 * The ids of the membership changes that the deep search may request. Each has a client of its own, whose number
 * follows those of the world's `commands` and `clients`.
 */
export function membershipChangeIds(
  commands: readonly { readonly request: RequestId }[],
  clients: number,
  changes = 0,
): RequestId[] {
  const first = commands.reduce((next, { request }) => Math.max(next, request.client + 1), 0)
  return Array.from({ length: changes }, (_, i) => ({ client: first + clients + i, sequence: 1 }))
}

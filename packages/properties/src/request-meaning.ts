import { utf8Bytes } from '@quorate/primitives/utf8'
import type { Awaited, Protocol, Type } from '@quorate/protocol-api'

/** What a command asks for. `other`: the checkers do not know. `included` and `final`: it submits a transaction. */
export interface Meaning {
  readonly kind: 'propose' | 'write' | 'read' | Awaited | 'other'
  readonly body: Uint8Array
}

/** Inverts a protocol's `requests`: finds the part of a command from which one of them builds that command. */
export function meaningOf(
  { requests, clients, node, proposedValues }: Protocol,
  command: unknown,
): Meaning {
  const type = node.schema.command as Type<unknown>
  const is = (other: unknown) => other !== undefined && type.equal(command, other)
  for (const body of [...(proposedValues ?? []).map(utf8Bytes), ...partsOf(command)]) {
    try {
      if (is(requests.propose?.(body))) return { kind: 'propose', body }
      for (const kind of ['included', 'final'] as const)
        if (is(requests.submit?.(body, kind))) return { kind, body }
      if (clients?.signs) continue
      if (is(requests.write?.(body))) return { kind: 'write', body }
      if (is(requests.read?.(body, false)) || is(requests.read?.(body, true)))
        return { kind: 'read', body }
    } catch {
      // A request that cannot be built from this part did not come from it.
    }
  }
  return { kind: 'other', body: new Uint8Array(0) }
}

function partsOf(value: unknown): Uint8Array[] {
  if (value instanceof Uint8Array) return [value]
  if (typeof value === 'string') return [utf8Bytes(value)]
  return Object.entries(value ?? {}).flatMap(([field, part]) =>
    field === 'kind' ? [] : partsOf(part),
  )
}

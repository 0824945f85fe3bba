import { standardProperties } from '@quorate/properties/standard-properties'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { parameterValues } from '@quorate/protocol-api/contract/parameters'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import { formerNames } from './former-names.ts'

type Replacements = Iterable<readonly [former: string, current: string]>

/** Where a user's protocol keeps the `displayNames` that have been applied to it. A spread copies it. */
export const replacedWords = Symbol.for('quorate.replacedWords')

/** The part of a protocol that has names. */
export type Naming = Partial<Protocol> & { readonly [replacedWords]?: Replacements | undefined }

/**
 * Returns today's name of a property, world, planted bug or attack. For example, the `decisions last` of version 0.8 is
 * now `agreement`. A standard property, and a name that the protocol declares, stay as they are.
 * @param name it may follow a protocol or a node, as in `raft+retry-run-again` or `0=two-orders`
 */
export function displayName(protocol: Naming | undefined, name: string): string {
  const naming = protocol ?? {}
  const [, prefix, part] = /^(\S+[+=])([\w-]+)$/.exec(name) ?? []
  if (part && !declaredNames(naming).includes(name)) return prefix + displayName(naming, part)
  const former = formerNames.get(name)
  // Only the model checker had these two names.
  const isChecked = name === 'decisions last' || name === 'committed entries last'
  const current = former && isChecked ? checkedName(naming, former) : (former ?? name)
  const reworded = [name, withWordsReplaced(name, formerNames)].map((one) =>
    withWordsReplaced(one, naming[replacedWords] ?? []),
  )
  if (reworded.every((one) => one === name)) return name
  const declared = declaredNames(naming)
  const candidates = isChecked ? [name] : [name, ...reworded]
  return candidates.find((one) => declared.includes(one)) ?? current
}

export function withWordsReplaced(text: string, replacements: Replacements): string {
  let replaced = text
  for (const [former, current] of replacements) replaced = replaced.replaceAll(former, current)
  return replaced
}

/** A world with today's names of its properties and attacks. */
export function worldWithCurrentNames(protocol: Naming, world: CheckWorld): CheckWorld {
  const { properties, attackers } = world
  return {
    ...world,
    ...(properties && { properties: properties.map((name) => displayName(protocol, name)) }),
    ...(attackers && {
      attackers: attackers.map((one) => ({ ...one, attack: displayName(protocol, one.attack) })),
    }),
  }
}

function declaredNames(protocol: Naming): string[] {
  const { node, invariants, sometimes, monitors, goals, eventually, mutants, attacks } = protocol
  const checkers =
    node &&
    protocol.checkers?.({
      nodes: Array.from({ length: protocol.defaultNodes ?? 3 }, (_, id) => id),
      parameters: parameterValues(node.schema.parameters),
      byzantine: new Set(),
    })
  const properties = [invariants, sometimes, monitors, goals, eventually, checkers].flat()
  const others = [mutants, attacks, protocol.worlds, mutants?.map(({ world }) => world)].flat()
  return [
    ...standardProperties.map(({ name }) => name),
    ...properties.flatMap((one) => one?.property ?? []),
    ...others.flatMap((one) => one?.name ?? []),
  ]
}

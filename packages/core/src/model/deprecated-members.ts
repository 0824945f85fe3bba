/** Translates between a protocol's members and the names that they had in earlier releases. */
import type { Looks, Presentation } from './presentation.ts'

const currentNames = {
  usualNodes: 'defaultNodes',
  usualParameters: 'defaultParameters',
  foundingRecords: 'bootstrapRecords',
  standIn: 'fastPath',
  beyond: 'brokenAssumptions',
  variety: 'swarmSettings',
  looks: 'presentation',
} as const

export type DeprecatedMember = keyof typeof currentNames

/**
 * A copy of a declaration in which each deprecated member is replaced by its successor. The deprecated
 * one wins, so that `{ ...raft, usualNodes: 7 }` has seven nodes.
 */
export function withCurrentMembers<Declaration extends object>(
  declaration: Declaration,
): Declaration {
  const members = Object.entries(declaration)
  const renamed = members.flatMap(([name, value]) => {
    if (!Object.hasOwn(currentNames, name) || value === undefined) return []
    const member = name === 'looks' ? presentationOf(value) : value
    return [[currentNames[name as DeprecatedMember], member]]
  })
  if (renamed.length === 0) return declaration
  return Object.assign(
    Object.create(Object.getPrototypeOf(declaration)),
    Object.fromEntries(members.filter(([name]) => !Object.hasOwn(currentNames, name))),
    Object.fromEntries(renamed),
  )
}

/** Adds the deprecated members. They are not enumerable, so a spread does not copy them. */
export function addDeprecatedMembers(protocol: { readonly presentation?: Presentation }): void {
  for (const [name, current] of Object.entries(currentNames)) {
    const member = Reflect.get(protocol, current)
    const value = name === 'looks' && member ? looksOf(member) : member
    Object.defineProperty(protocol, name, { value, configurable: true, writable: true })
  }
}

function presentationOf(looks: Looks): Presentation {
  return Object.assign(Object.create(looks), { summary: looks.glance, caption: looks.tell })
}

function looksOf(presentation: Presentation): Looks {
  const { summary, caption, ...others } = presentation
  const aliases = { ...others, glance: summary, tell: caption }
  return Object.assign(Object.create(presentation), aliases)
}

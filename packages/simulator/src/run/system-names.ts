import { UsageError } from '@quorate/primitives/usage-error'
import { protocolNamed } from '@quorate/protocols'
import { type System, systems } from './systems.ts'

/** A system, with its name as the user typed it. */
export interface GivenSystem extends System {
  readonly name: string
}

/**
 * Replaces the names of systems by their protocols, and says for each what the simulation leaves out.
 * @throws UsageError if a name occurs twice
 */
export function protocolsNamed(names: readonly string[]): {
  protocols: string[]
  systems: GivenSystem[]
  notes: string[]
} {
  const named = names.map((name) => ({ name, system: systemNamed(name) }))
  const protocols = named.map(({ name, system }) => system?.protocol ?? name)
  const keys = named.map(({ name, system }) => system ?? name)
  const twice = names.find((_, i) => keys.indexOf(keys[i] as System | string) !== i)
  if (twice !== undefined) throw new UsageError(`'${twice}' is named twice: name it once`)
  const given = named.flatMap(({ name, system }) => (system ? { name, ...system } : []))
  const notes = given.map(({ name, protocol, relation = `uses ${protocol}`, notModelled }) => {
    return `${name} ${relation}. The figures are those of the simulated protocol, and not of that program. Not modelled: ${notModelled}.`
  })
  return { protocols, systems: given, notes }
}

/** @throws UsageError that says which protocol to use, if this is the name of a system */
export function checkNotSystemName(name: string): void {
  const system = systems.get(name.toLowerCase())
  if (system && !protocolNamed(name))
    throw new UsageError(
      `'${name}' is a system, and only compare takes the names of systems: use the protocol ${system.protocol}`,
    )
}

function systemNamed(name: string): System | undefined {
  if (protocolNamed(name)) return undefined
  if (name.toLowerCase() === 'kafka')
    throw new UsageError(
      'kafka uses Raft only for its metadata, and no protocol here replicates as its topics do: name raft to compare the quorum of its controllers',
    )
  const system = systems.get(name.toLowerCase())
  const longer = [...systems.keys()].find(
    (one) => name.length > 3 && one.startsWith(name.toLowerCase()),
  )
  if (!system && longer)
    throw new UsageError(`unknown protocol '${name}'. Did you mean the system ${longer}?`)
  return system
}

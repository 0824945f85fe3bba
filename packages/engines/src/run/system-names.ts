import { protocolNamed } from '@quorate/core/protocols'
import { UsageError } from '../usage-error.ts'

/** A system that people know better than its protocol. */
interface System {
  readonly protocol: string
  /** How it relates to the protocol, unless it simply uses it. */
  readonly relation?: string
  readonly notModelled: string
}

const storeOfServers = 'its stale reads from any server, gossip, and storage engine'

const systems: ReadonlyMap<string, System> = new Map(
  Object.entries({
    etcd: {
      protocol: 'raft',
      notModelled: 'its storage engine, watches, compaction, and the cost of gRPC',
    },
    cockroachdb: {
      protocol: 'raft',
      notModelled:
        'its many ranges, each with its own Raft group and leaseholder, transactions, SQL, and rebalancing',
    },
    tidb: {
      protocol: 'raft',
      notModelled:
        'its many Raft groups, two-phase commit, the round trip for a timestamp to the placement driver, and SQL',
    },
    tikv: {
      protocol: 'raft',
      notModelled:
        'its many Raft groups, transactions, and the round trip for a timestamp to the placement driver',
    },
    yugabytedb: {
      protocol: 'raft',
      notModelled: 'its many tablets, each with its own Raft group, transactions, and SQL',
    },
    consul: { protocol: 'raft', notModelled: storeOfServers },
    nomad: { protocol: 'raft', notModelled: `scheduling, ${storeOfServers}` },
    vault: {
      protocol: 'raft',
      relation: 'uses raft for its integrated storage',
      notModelled: 'encryption, standby nodes that forward requests, and other storage backends',
    },
    spanner: {
      protocol: 'raft',
      relation:
        'really uses Paxos, but raft stands in for it, because only raft has lease reads, witnesses and non-voters here',
      notModelled:
        'its many splits, each with its own leader, two-phase commit, and the commit wait of TrueTime',
    },
    mongodb: {
      protocol: 'raft',
      relation: 'uses a protocol derived from raft',
      notModelled:
        'secondaries that pull from each other, write concerns other than majority, arbiters without data, and sharding',
    },
    cometbft: {
      protocol: 'tendermint',
      notModelled:
        'the pause after each block (timeout_commit), gossip, voting power by stake, and the application',
    },
  }),
)

/**
 * Replaces the names of systems by their protocols, and says for each what the simulation leaves out.
 * @throws UsageError if two names stand for the same protocol
 */
export function protocolsNamed(names: readonly string[]): { protocols: string[]; notes: string[] } {
  const named = names.map((name) => ({ name, system: systemNamed(name) }))
  const protocols = named.map(({ name, system }) => system?.protocol ?? name)
  for (const [i, protocol] of protocols.entries()) {
    const first = names[protocols.indexOf(protocol)]
    if (first !== names[i])
      throw new UsageError(
        `'${first}' and '${names[i]}' are both simulated as ${protocol}, so their figures would be the same: name one of them`,
      )
  }
  const notes = named.flatMap(({ name, system }) => {
    if (!system) return []
    const { protocol, relation = `uses ${protocol}`, notModelled } = system
    return `${name} ${relation}. The figures are those of the simulated protocol, and not of that program. Not modelled: ${notModelled}.`
  })
  return { protocols, notes }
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

import { randomUUID } from 'node:crypto'
import type { NodeId } from '@quorate/core/model'
import type { NodeOptions } from '../config/node-options.ts'
import { addressText } from '../network/address.ts'
import { lostData } from '../storage/log-format.ts'
import { headPath, logFormatOf } from '../storage/log-head.ts'
import { askToJoin } from './join.ts'
import { type Card, type Founding, NotAMemberError, readCard } from './member-identity.ts'
import type { Roster } from './member-table.ts'

/**
 * Finds out which member a starting node is: from its directory, else by joining, else from its flags.
 * @throws NotAMemberError or LogDamageError
 */
export async function ownCard(options: NodeOptions): Promise<Card> {
  const { directory, join, protocol } = options
  // A node of a chain promises nothing, so it may lose its data or get other peers.
  const saved = protocol.shape === 'chain' ? undefined : readCard(directory)
  const hasLog = logFormatOf(directory) !== undefined
  if (saved !== undefined) {
    if (!hasLog) throw lostData(`${headPath(directory)} is missing`)
    const card =
      isUnbound(saved) && join === undefined ? { ...saved, founding: foundingOf(options) } : saved
    checkFlags(card, options)
    const followsFlags = saved.roster.version === 0 && !join?.knowsNoPeers
    return followsFlags ? { ...card, roster: foundingRoster(options, card.founding) } : card
  }
  if (join === undefined) {
    const founding = foundingOf(options)
    return withNewDirectory({
      founding,
      self: options.self,
      directories: [],
      roster: foundingRoster(options, founding),
    })
  }
  if (hasLog) throw new NotAMemberError(`${directory} holds a log: --join needs an empty directory`)
  return withNewDirectory(await askToJoin(options, join))
}

/** A founder that needs peers and has met none has decided nothing, so mistyped flags can still be mended. */
function isUnbound({ founding, directories, roster }: Card): boolean {
  return (
    founding.voters > 1 &&
    founding.backup === '' &&
    roster.version === 0 &&
    directories.length === 1
  )
}

export function withNewDirectory(card: Card): Card {
  return { ...card, directories: [...card.directories, { node: card.self, id: randomUUID() }] }
}

export function removedError(node: NodeId): NotAMemberError {
  return new NotAMemberError(
    `node ${node} was removed from its cluster: to come back as a new member, start with an empty directory and --join`,
  )
}

function foundingOf({ protocol, cluster, addresses, parameters }: NodeOptions): Founding {
  const nodes = addresses.length
  const voters = parameters.initialVoters || nodes
  return {
    protocol: protocol.name,
    cluster,
    backup: '',
    nodes,
    voters,
    learners: parameters.initialLearners ?? 0,
  }
}

function foundingRoster({ addresses }: NodeOptions, { voters }: Founding): Roster {
  const seats = addresses.map(addressText).map((address, node) => {
    return {
      node,
      address,
      firstAddress: address,
      role: node < voters ? 'voter' : 'learner',
      isTaken: true,
    } as const
  })
  return { version: 0, nextNode: seats.length, seats }
}

function checkFlags({ founding, self, roster }: Card, options: NodeOptions): void {
  const check = (flag: string, what: string, saved: string | number, given: string | number) => {
    if (saved === given) return
    throw new NotAMemberError(
      `${options.directory} belongs to ${what} ${saved}, but ${flag} says ${given}: give each node a data directory of its own`,
    )
  }
  check('--protocol', 'a node of', founding.protocol, options.protocol.name)
  check('--cluster', 'the cluster', `'${founding.cluster}'`, `'${options.cluster}'`)
  if (roster.version > 0 && !roster.seats.some(({ node }) => node === self))
    throw removedError(self)
  // A node that replaced a founder may keep the founder's flags.
  if (options.join?.knowsNoPeers || self >= founding.nodes) return
  check('--id', 'node', self, options.self)
  if (roster.version === 0 && founding.nodes !== options.addresses.length) {
    throw new NotAMemberError(
      `${options.directory} belongs to a cluster of ${founding.nodes}, but --nodes lists ${options.addresses.length}: keep the list, and start further nodes with --join`,
    )
  }
}

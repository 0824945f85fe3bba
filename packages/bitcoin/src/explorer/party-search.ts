import type { NetworkControls } from '../network/network-controls.ts'
import type { Party } from '../network/network-status.ts'
import { branchesOf } from '../node/branches.ts'

/** The pages show this many characters of an address. */
const minEndLength = 6
/** The miners of this many blocks of each branch are found, even if they have no coins in the chain. */
const recentBlocks = 100

/** Finds parties by what the pages show of them: "bob", "…x7k2qa" or "bob …x7k2qa". */
export function partiesMatching(controls: NetworkControls, text: string): Party[] {
  const wanted = text.toLowerCase()
  const end = wanted.split(/[\s….]/).at(-1) as string
  const found = knownParties(controls).filter(
    ({ name, address }) =>
      name?.toLowerCase() === wanted ||
      (end.length >= minEndLength && address.toLowerCase().endsWith(end)),
  )
  return [...new Map(found.map((party) => [party.address, party])).values()]
}

function knownParties(controls: NetworkControls): Party[] {
  const miners = branchesOf(controls.node).flatMap(({ end, fork }) => {
    const length = end === fork ? end.height : end.height - fork.height
    return Array.from({ length: Math.min(length, recentBlocks) }, (_, age) =>
      controls.minerOf(end.ancestor(end.height - age)),
    )
  })
  return [
    ...controls.balances(),
    ...controls.ownPayments().flatMap(({ from, to }) => [from, to]),
    ...miners.filter((miner) => miner !== undefined),
    controls.status().balance,
  ]
}

import { styleText } from 'node:util'
import { columnWidths } from '@quorate/primitives/column-widths'
import type { DefinedProtocol } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { labelled, wrapped } from '@quorate/reports/output/text-layout'
import { networkProfiles } from '@quorate/simulator/simulation'

/** The order is that in which a newcomer needs the families. */
const families: { readonly [family in DefinedProtocol['family']]: string } = {
  crash: 'crash faults: nodes may stop, but follow the protocol',
  byzantine: 'Byzantine faults: some nodes may behave arbitrarily',
  'proof-of-work': 'proof of work: anyone may join, and nodes count by their hash power',
  'proof-of-stake': 'proof of stake: anyone may buy in, and nodes count by their stake',
  model: 'building blocks: logical clocks and failure detectors',
}

/** A protocol's summary does not fit beside its name and its bound in 80 columns. */
const descriptions: { readonly [protocol: string]: string } = {
  paxos: 'decides one value, in two phases',
  'multi-paxos': 'a log, with one Paxos decision for each entry',
  raft: 'a log, which an elected leader replicates',
  'ben-or': 'decides one bit, with coin tosses and no clocks',
  'ben-or-byzantine': 'decides one bit, with coin tosses and no clocks',
  'byzantine-generals': 'agrees on one order, with unsigned messages',
  'signed-generals': 'agrees on one order, with signed messages',
  dls: 'decides one value, once the network is timely',
  pbft: 'a log, with a leader and two rounds of votes',
  tendermint: 'a log, whose nodes take turns to propose',
  hotstuff: 'a log, with a linear number of messages',
  simplex: 'a log, whose nodes vote to skip a slow leader',
  minimmit: 'a log that commits after one round of votes',
  mysticeti: 'a log in which every node proposes, as in Sui',
  nakamoto: 'Bitcoin’s chain: the most work wins',
  gasper: 'Ethereum’s chain, finalised by votes',
  praos: 'Cardano’s chain, with a lottery by stake',
  snowball: 'decides one value, by polling random nodes',
  snowman: 'Avalanche’s chain, by polling random nodes',
  'lamport-clocks': 'orders events without a common clock',
  'vector-clocks': 'tells ordered events from concurrent ones',
  'perfect-failure-detector': 'detects crashes, if delays are bounded',
  'failure-detector': 'suspects crashes, and is eventually right',
}

export function boundText({ resilience }: DefinedProtocol): string {
  return resilience.note ?? resilience.bound
}

/** The built-in protocols by family, with a line for each, and the networks. */
export function overviewText(columns: number): string {
  const opening = `Quorate has ${catalogue.length} protocols. Start with raft: quorate run raft`
  const notation =
    'The second column says how many faults a protocol tolerates. Of n nodes, f (or m) may be faulty. So with n > 2f, three nodes tolerate one faulty node.'
  const closing =
    'For a protocol’s guarantees, parameters and attacks, run quorate list PROTOCOL. For the kinds of fault, run quorate list faults.'
  const blocks = [
    [opening, notation].flatMap((text) => wrapped(text, columns)),
    ...Object.entries(families).map(([family, heading]) => {
      const members = catalogue.filter((protocol) => protocol.family === family)
      const rows = members.map((one) => [
        one.name,
        boundText(one),
        descriptions[one.name] ?? one.summary,
      ])
      return tableWithHeading(heading, rows, columns)
    }),
    tableWithHeading(
      'networks, for --network',
      networkProfiles.map(({ name, summary }) => [name, summary]),
      columns,
    ),
    wrapped(closing, columns),
  ]
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

/** The last cell of a row is wrapped. In a narrow terminal, it starts a line of its own. */
function tableWithHeading(heading: string, rows: readonly string[][], columns: number): string[] {
  const widths = columnWidths(rows)
  const lines = rows.map((cells) => {
    const label = `  ${cells
      .slice(0, -1)
      .map((cell, i) => cell.padEnd((widths[i] ?? 0) + 2))
      .join('')}`
    const text = cells.at(-1) ?? ''
    return columns - label.length < 24
      ? `${label.trimEnd()}\n${labelled('', 4, text, columns)}`
      : labelled(label, label.length, text, columns)
  })
  return [...wrapped(heading, columns).map((line) => styleText('bold', line)), ...lines]
}

import { styleText } from 'node:util'
import { replayCommand, shellWord, triggersOf, whole } from '@quorate/core/experiments'
import { greatestOf } from '@quorate/core/model'
import { catalogue, protocolNamed as knownProtocol } from '@quorate/core/protocols'
import { didYouMean, plainName } from '@quorate/core/settings'
import { faultKinds, networkProfiles } from '@quorate/core/simulator'
import type { Command } from 'commander'
import {
  columnsOf,
  labelled,
  labelledCommand,
  noBreakSpace,
  shortened,
  wrapped,
} from '../output/text-layout.ts'
import { exitCodes, UsageError } from '../process/exit-codes.ts'

type DefinedProtocol = (typeof catalogue)[number]

export function addList(program: Command): void {
  program
    .command('list')
    .description('the catalogue: what each protocol promises, and what can go wrong')
    .argument(
      '[protocol|faults]',
      'one protocol, with its parameters, attacks and planted bugs; or faults, with an example of each',
    )
    .option('--json', 'print one JSON document')
    .addHelpText(
      'after',
      '\nExamples:\n  quorate list\n  quorate list raft\n  quorate list faults\n  quorate list --json',
    )
    .action((name: string | undefined, flags: { json?: boolean }) => {
      const columns = columnsOf(process.stdout)
      process.stdout.write(flags.json ? json(listed(name)) : text(name, columns))
      process.exitCode = exitCodes.held
    })
}

function json(document: unknown): string {
  return `${JSON.stringify(document, null, 2)}\n`
}

function listed(name: string | undefined) {
  if (name === 'faults') return { schema: 'quorate.faults/1', faults: faultDocument }
  return listDocument(name === undefined ? catalogue : [protocolNamed(name)])
}

function text(name: string | undefined, columns: number): string {
  if (name === 'faults') return faultsText(columns)
  return listText(
    name === undefined ? catalogue : [protocolNamed(name)],
    name !== undefined,
    columns,
  )
}

const faultDocument = Object.entries(faultKinds).map(([kind, said]) => ({ kind, ...said }))

/** Every kind of fault: what it does, and an example. */
function faultsText(columns: number): string {
  const width = widest(Object.keys(faultKinds))
  const lines = Object.entries(faultKinds).map(([kind, { what, example }]) =>
    [
      labelled(`  ${kind}`, width + 4, what, columns),
      labelledCommand('', width + 4, `--fault ${shellWord(example)}`, columns),
    ].join('\n'),
  )
  const heading =
    'A fault is a kind, its target, @ when, + for how long. A target is node numbers (0,2), a role such as leader, quorum, minority, all or random. When is a time, or a trigger that quorate list PROTOCOL names; the target it is the node that fired the trigger.'
  return `${[...wrapped(heading, columns), '', ...lines].join('\n')}\n`
}

function protocolNamed(name: string): DefinedProtocol {
  const word = plainName(name)
  const protocol = knownProtocol(word)
  if (protocol) return protocol
  const names = catalogue.map((known) => known.name)
  const near = didYouMean(name, [...names, 'faults'])
  throw new UsageError(`unknown protocol '${name}': the protocols are ${names.join(', ')}${near}`)
}

function listDocument(protocols: readonly DefinedProtocol[]) {
  return {
    schema: 'quorate.list/1',
    protocols: protocols.map((protocol) => ({
      name: protocol.name,
      title: protocol.title,
      summary: protocol.summary,
      family: protocol.family,
      shape: protocol.shape,
      faults: protocol.faults,
      synchrony: protocol.synchrony,
      channels: protocol.channels,
      crashes: protocol.crashes,
      resilience: protocol.resilience.bound,
      finality: protocol.finality,
      roles: protocol.roles,
      paper: protocol.paper,
      usualNodes: protocol.defaultNodes,
      parameters: protocol.node.schema.parameters,
      triggers: triggersOf(protocol),
      attacks: protocol.attacks.map(({ name, what }) => ({ name, what })),
      beyond: protocol.brokenAssumptions.map(({ name, what, scenario }) => ({
        name,
        what,
        scenario,
      })),
      plantedBugs: protocol.mutants.map(({ name, bug, breaks }) => ({ name, bug, breaks })),
    })),
    networks: networkProfiles.map(({ name, summary }) => ({ name, summary })),
  }
}

/** One protocol in full, or several as a table with a line for each. */
function listText(
  protocols: readonly DefinedProtocol[],
  details: boolean,
  columns: number,
): string {
  const blocks = details
    ? protocols.map((protocol) => protocolLines(protocol, columns))
    : [...overview(columns), networks(columns), closing(columns)]
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

function protocolLines(protocol: DefinedProtocol, columns: number): string[] {
  return [
    ...promises(protocol, columns),
    ...parameters(protocol, columns),
    ...triggers(protocol, columns),
    ...attacks(protocol, columns),
    ...brokenAssumptions(protocol, columns),
    ...plantedBugs(protocol, columns),
  ]
}

/** The families in the order of the catalogue: each trusts less than the one before it. */
const families: { readonly [family in DefinedProtocol['family']]: string } = {
  model: 'the model: what can be known without a common clock, and of who is silent',
  crash: 'crash faults: nodes stop, and none lies',
  byzantine: 'Byzantine faults: some nodes lie',
  'proof-of-work': 'proof of work: anyone may join, and nobody knows who is there',
}

/** A heading for each family, and under it a line for each protocol. */
function overview(columns: number): string[][] {
  const width = widest(catalogue.map(({ name }) => name))
  const heads = `${catalogue.length} protocols, from clocks to consensus that is open to anyone. (n > 2f: of n nodes, f may be faulty.)`
  const blocks = Object.entries(families).map(([family, heading]) => {
    const members = catalogue.filter((protocol) => protocol.family === family)
    const bounds = widest(members.map(({ resilience }) => resilience.bound))
    const lines = members.map(({ name, resilience, summary }) => {
      const before = `  ${name.padEnd(width)}  ${resilience.bound.padEnd(bounds)}  `
      return before + shortened(summary, Math.max(1, columns - before.length))
    })
    return [...wrapped(heading, columns).map((line) => styleText('bold', line)), ...lines]
  })
  return [wrapped(heads, columns), ...blocks]
}

function closing(columns: number): string[] {
  const more =
    'quorate list PROTOCOL shows all that one promises, its paper, parameters, attacks and planted bugs; quorate list faults what can go wrong.'
  return wrapped(more, columns)
}

const answers: { readonly [shape in DefinedProtocol['shape']]: string } = {
  decision: 'one decision, once',
  log: 'a log of commands, for ever',
  chain: 'a chain of blocks, whose last ones may be undone',
  none: 'no answer: it shows the model',
}

function promises(protocol: DefinedProtocol, columns: number): string[] {
  const { paper, mutants, name, summary } = protocol
  const row = (label: string, text: string) => labelled(`  ${label}`, 16, text, columns)
  const heading = labelled(name, name.length + 2, summary, columns)
  return [
    styleText('bold', name) + heading.slice(name.length),
    row('gives', answers[protocol.shape]),
    row(
      'tolerates',
      `${protocol.faults} (${protocol.resilience.bound.replaceAll(' ', noBreakSpace)})`,
    ),
    row('assumes', `a ${protocol.synchrony} network`.replace('a asyn', 'an asyn')),
    row('finality', protocol.finality),
    row('roles', protocol.roles.join(', ')),
    ...(paper.title === ''
      ? []
      : [row('paper', `${paper.authors}, ${paper.title}, ${paper.year}`)]),
    row('planted bugs', mutants.length === 0 ? 'none' : whole(mutants.length)),
  ]
}

function parameters(protocol: DefinedProtocol, columns: number): string[] {
  const declared = Object.entries(protocol.node.schema.parameters)
  if (declared.length === 0) return []
  const width = widest(declared.map(([name]) => name))
  const rows = declared.map(([name, { what, initial, unit }]) => {
    const usual = `[${whole(initial)} ${unit}]`.replaceAll(' ', noBreakSpace)
    return labelled(`    ${name}`, width + 6, `${what} ${usual}`, columns)
  })
  return ['', '  parameters, set by --param NAME=VALUE [as usual]', ...rows]
}

function plantedBugs({ name, mutants }: DefinedProtocol, columns: number): string[] {
  if (mutants.length === 0) return []
  const width = widest(mutants.map((mutant) => mutant.name))
  const rows = mutants.map((mutant) =>
    labelled(`    ${mutant.name}`, width + 6, mutant.bug, columns),
  )
  return ['', `  planted bugs, run as ${name}+NAME`, ...rows]
}

function triggers(protocol: DefinedProtocol, columns: number): string[] {
  const all = triggersOf(protocol)
  const width = widest(all.map(({ name }) => name))
  const rows = all.map(({ name, what }) => labelled(`    ${name}`, width + 6, what, columns))
  const heading =
    '  triggers, used as --fault crash:it@NAME+1s, as are received-KIND and wrote-KIND for each kind of message and record'
  return ['', ...wrapped(heading, columns), ...rows]
}

function attacks(protocol: DefinedProtocol, columns: number): string[] {
  if (protocol.attacks.length === 0) return []
  const width = widest(protocol.attacks.map((attack) => attack.name))
  const rows = protocol.attacks.map((attack) =>
    labelled(`    ${attack.name}`, width + 6, attack.what, columns),
  )
  const heading =
    '  attacks, run as --byzantine NODE=NAME, as are silent, delayed, twins and corrupting'
  return ['', ...wrapped(heading, columns), ...rows]
}

function brokenAssumptions(protocol: DefinedProtocol, columns: number): string[] {
  if (protocol.brokenAssumptions.length === 0) return []
  const rows = protocol.brokenAssumptions.flatMap(({ name, what, scenario }) => [
    `    ${name}`,
    labelled('', 6, what, columns),
    labelledCommand('', 6, replayCommand({ ...scenario, protocol: protocol.name }), columns),
  ])
  return ['', '  one step outside what it promises; not every seed shows it', ...rows]
}

function networks(columns: number): string[] {
  const width = widest(networkProfiles.map(({ name }) => name))
  const rows = networkProfiles.map(({ name, summary }) =>
    labelled(`  ${name}`, width + 4, summary, columns),
  )
  return [styleText('bold', 'networks'), ...rows]
}

function widest(names: readonly string[]): number {
  return greatestOf(names.map((name) => name.length))
}

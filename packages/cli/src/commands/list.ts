import { styleText } from 'node:util'
import { plainName } from '@quorate/jobs/settings'
import { scenarioVersion } from '@quorate/jobs/settings/settings'
import { formatInteger } from '@quorate/primitives/quantity'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { type DefinedProtocol, type DesignAxes, designAxes, maxOf } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { catalogue, protocolNamed as knownProtocol } from '@quorate/protocols'
import { unknownProtocol } from '@quorate/protocols/variant-name'
import { synchronyText } from '@quorate/reports/output/synchrony-text'
import {
  columnsOf,
  labelled,
  labelledCommand,
  noBreakSpace,
  proseColumnsOf,
  wrapped,
} from '@quorate/reports/output/text-layout'
import { replayCommand, triggersOf } from '@quorate/simulator/experiments'
import { faultKinds, networkProfiles } from '@quorate/simulator/simulation'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { jsonText } from '../output/json-text.ts'
import { boundText, overviewText } from '../output/protocol-overview.ts'
import { systemModelRows } from '../output/system-model-rows.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'

export function addList(program: Command): void {
  program
    .command('list')
    .argument(
      '[protocol|faults]',
      'name a protocol to see its parameters, attacks and planted bugs, or write "faults" to see the kinds of fault',
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  quorate list\n  quorate list raft\n  quorate list faults\n  quorate list --json',
    )
    .action(async (name: string | undefined, flags: { json?: boolean }) => {
      if (name !== undefined) await loadNamedProtocols([name])
      process.stdout.write(flags.json ? jsonText(listed(name)) : text(name))
      process.exitCode = exitCodes.held
    })
}

function listed(name: string | undefined) {
  if (name === 'faults') return { schema: 'quorate.faults/1', faults: faultDocument }
  return listDocument(name === undefined ? catalogue : [protocolNamed(name)])
}

function text(name: string | undefined): string {
  if (name === undefined) return overviewText(proseColumnsOf(process.stdout))
  const columns = columnsOf(process.stdout)
  if (name === 'faults') return faultsText(columns)
  return `${protocolLines(protocolNamed(name), columns).join('\n')}\n`
}

const faultDocument = Object.entries(faultKinds).map(([kind, about]) => ({ kind, ...about }))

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
    'A fault is written KIND:TARGET@WHEN+DURATION. TARGET is a list of nodes (0,2), a role such as leader, or one of quorum, minority, all and random. WHEN is a time or a trigger (see quorate list PROTOCOL); the target "it" is the node that fired the trigger.'
  return `${[...wrapped(heading, columns), '', ...lines].join('\n')}\n`
}

function protocolNamed(name: string): DefinedProtocol {
  const word = plainName(name)
  const protocol = knownProtocol(word)
  if (protocol) return protocol
  const names = catalogue.map((known) => known.name)
  throw new UsageError(unknownProtocol(name, names, ['faults']).message)
}

function listDocument(protocols: readonly DefinedProtocol[]) {
  return {
    schema: 'quorate.list/2',
    protocols: protocols.map((protocol) => ({
      name: protocol.name,
      title: protocol.title,
      summary: protocol.summary,
      family: protocol.family,
      shape: protocol.shape,
      faults: protocol.faults,
      synchrony: protocol.synchrony,
      synchronyNote: protocol.synchronyNote,
      channelFaults: channelFaultsOf(protocol),
      crashes: protocol.crashes,
      resilience: protocol.resilience.bound,
      resilienceNote: protocol.resilience.note,
      finality: protocol.finality,
      axes: protocol.axes ?? null,
      roles: protocol.roles,
      paper: protocol.paper,
      defaultNodes: protocol.defaultNodes,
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

function protocolLines(protocol: DefinedProtocol, columns: number): string[] {
  return [
    ...guarantees(protocol, columns),
    ...parameters(protocol, columns),
    ...triggers(protocol, columns),
    ...attacks(protocol, columns),
    ...brokenAssumptions(protocol, columns),
    ...plantedBugs(protocol, columns),
  ]
}

const answers: { readonly [shape in DefinedProtocol['shape']]: string } = {
  decision: 'a single decision',
  log: 'a replicated log of commands',
  chain: 'a chain of blocks, whose most recent blocks may be reorganised',
  none: 'no decision: it illustrates the system model',
}

function providedText(protocol: DefinedProtocol): string {
  const { shape, family, model, invariants, monitors = [], goals = [] } = protocol
  const own = [...invariants, ...monitors, ...goals].map(({ property }) => property)
  const properties = [...(model ? ['linearizability'] : []), ...own]
  return shape === 'none' && family !== 'model' && properties.length > 0
    ? properties.join('; ')
    : answers[shape]
}

function axesText(axes: DesignAxes): string {
  const names = Object.keys(designAxes) as (keyof DesignAxes)[]
  return names.map((axis) => `${designAxes[axis].question}: ${axes[axis]}`).join('; ')
}

function guarantees(protocol: DefinedProtocol, columns: number): string[] {
  const { axes, paper, mutants, name, summary } = protocol
  const row = (label: string, text: string) => labelled(`  ${label}`, 16, text, columns)
  const heading = labelled(name, name.length + 2, summary, columns)
  return [
    styleText('bold', name) + heading.slice(name.length),
    row('provides', providedText(protocol)),
    row('tolerates', `${protocol.faults} (${boundText(protocol).replaceAll(' ', noBreakSpace)})`),
    row('assumes', synchronyText(protocol)),
    row('finality', protocol.finality),
    ...(axes ? [row('design', axesText(axes))] : []),
    ...(systemModelRows(protocol) ?? [['roles', protocol.roles.join(', ')] as const]).map(
      ([label, text]) => row(label, text),
    ),
    ...(paper.title === ''
      ? []
      : [row('paper', `${paper.authors}, ${paper.title}, ${paper.year}`)]),
    row('planted bugs', mutants.length === 0 ? 'none' : formatInteger(mutants.length)),
  ]
}

function parameters(protocol: DefinedProtocol, columns: number): string[] {
  const declared = Object.entries(protocol.node.schema.parameters)
  if (declared.length === 0) return []
  const width = widest(declared.map(([name]) => name))
  const rows = declared.map(([name, { what, initial, unit }]) => {
    const initialText = `[${formatInteger(initial)} ${unit}]`.replaceAll(' ', noBreakSpace)
    return labelled(`    ${name}`, width + 6, `${what} ${initialText}`, columns)
  })
  return ['', '  parameters, set by --param NAME=VALUE [default]', ...rows]
}

function plantedBugs(protocol: DefinedProtocol, columns: number): string[] {
  const all = protocol.mutants.map(({ name, bug }) => ({ name, what: bug }))
  if (all.length === 0) return []
  return ['', `  planted bugs, run as ${protocol.name}+NAME`, ...describedRows(all, columns)]
}

function describedRows(
  all: readonly { readonly name: string; readonly what: string }[],
  columns: number,
): string[] {
  const width = widest(all.map(({ name }) => name))
  return all.map(({ name, what }) => labelled(`    ${name}`, width + 6, what, columns))
}

function triggers(protocol: DefinedProtocol, columns: number): string[] {
  const rows = describedRows(triggersOf(protocol), columns)
  const heading =
    '  triggers, used as --fault crash:it@NAME+1s; there are also received-KIND and wrote-KIND for each kind of message and record'
  return ['', ...wrapped(heading, columns), ...rows]
}

function attacks(protocol: DefinedProtocol, columns: number): string[] {
  if (protocol.attacks.length === 0) return []
  const rows = describedRows(protocol.attacks, columns)
  const heading =
    '  attacks, run as --byzantine NODE=NAME; every protocol also has silent, delayed, twins, corrupting and lying'
  return ['', ...wrapped(heading, columns), ...rows]
}

function brokenAssumptions(protocol: DefinedProtocol, columns: number): string[] {
  if (protocol.brokenAssumptions.length === 0) return []
  const rows = protocol.brokenAssumptions.flatMap(({ name, what, scenario }) => [
    `    ${name}`,
    labelled('', 6, what, columns),
    labelledCommand(
      '',
      6,
      replayCommand({ ...scenario, version: scenarioVersion, protocol: protocol.name }),
      columns,
    ),
  ])
  return ['', '  what is lost when an assumption is broken (not every seed shows it)', ...rows]
}

function widest(names: readonly string[]): number {
  return maxOf(names.map((name) => name.length))
}

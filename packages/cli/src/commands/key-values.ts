import { isUtf8 } from 'node:buffer'
import type { Client, Entry } from '@quorate/cluster'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { visibleLines } from '@quorate/primitives/visible-text'
import type { Command } from 'commander'
import { networkOf } from '../bitcoin-network/chosen-network.ts'
import { layOutHelp } from '../input/help-layout.ts'
import { readerCaughtUp } from '../output/standard-streams.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { integerFlag } from '../run/run-flags.ts'
import { isFromChainWithState, printState, type StateFlags } from '../service/chain-state.ts'
import { addConnectionFlags, nodeOption, print, withClient } from '../service/connection.ts'
import { standardInput } from '../service/standard-input.ts'

interface KeyFlags extends StateFlags {
  readonly stale?: boolean
}

const prefixFlag = ['--prefix', 'treat the key as a prefix'] as const
const entriesPerPage = 1_000

export function addGet(program: Command): void {
  const command = program
    .command('get')
    .argument('<key>', 'the key. On a Bitcoin network, it is a name or an address')
    .option(...prefixFlag)
    .option('--revision <n>', 'read at this revision', integerFlag('revision', 1))
    .option('--stale', "read one node's local copy, which works without a quorum")
    .option('--final', "read a chain's state at its last final block, not at its head")
    .addOption(nodeOption())
    .action(async (key: string, flags: KeyFlags, called: Command) => {
      const network = networkOf(called)
      if (!network) return await withClient(flags, (client) => read(client, key, flags))
      const { printBalances } = await import('../bitcoin-network/print-balances.ts')
      await printBalances(network, key, flags)
    })
  addConnectionFlags(command, [])
  layOutHelp(command, {
    examples: `\
quorate get greeting
quorate get config/ --prefix --json
quorate get '' --prefix --node 2`,
    main: ['--prefix', '--revision', '--stale', '--final', '--node', '--json'],
    groups: {},
  })
}

export function addPut(program: Command): void {
  const command = program
    .command('put')
    .argument('<key>', 'the key')
    .argument('[value]', 'the value (default: standard input)')
    .action((key: string, value: string | undefined, flags: KeyFlags) =>
      withClient(flags, async (client) => {
        const { revision } = await client.put(
          key,
          value ?? (await standardInput('value', 'quorate put KEY VALUE')),
        )
        print(flags, { revision }, `ok, revision ${revision}`)
        return true
      }),
    )
  addConnectionFlags(command, ['quorate put greeting hello', 'quorate put config < config.json'])
}

export function addDelete(program: Command): void {
  const command = program
    .command('delete')
    .argument('<key>', 'the key')
    .option(...prefixFlag)
    .action((key: string, flags: KeyFlags) =>
      withClient(flags, async (client) => {
        const deleted = Number(await (flags.prefix ? client.deletePrefix(key) : client.delete(key)))
        print(flags, { deleted }, `${deleted} deleted`)
        return true
      }),
    )
  addConnectionFlags(command, ['quorate delete greeting', 'quorate delete jobs/ --prefix'])
}

export function addWatch(program: Command): void {
  const command = program
    .command('watch')
    .argument('<key>', 'the key')
    .option(...prefixFlag)
    .option('--revision <n>', 'start at this revision', integerFlag('revision', 1))
    .action((key: string, flags: KeyFlags) =>
      withClient(flags, (client) => watch(client, key, flags)),
    )
  addConnectionFlags(command, [
    'quorate watch greeting',
    "quorate watch '' --prefix --revision 1 --json",
  ])
}

/** The store is asked first, so that its reads need no further round trip. */
async function read(client: Client, key: string, flags: KeyFlags): Promise<boolean> {
  try {
    if (!flags.final) return await (flags.prefix ? list : get)(client, key, flags)
    await client.entry('-', { stale: true })
  } catch (error) {
    if (isFromChainWithState(error)) return await printState(client, key, flags)
    throw error
  }
  throw new UsageError(
    '--final is for a chain, but this cluster is a key-value store: leave it out',
  )
}

async function get(client: Client, key: string, flags: KeyFlags): Promise<boolean> {
  const entry = await client.entry(key, { revision: flags.revision, stale: flags.stale })
  if (entry === undefined) {
    print(flags, null, '')
    process.stderr.write(`quorate: there is no key '${oneLine(key)}'\n`)
    return false
  }
  if (flags.json || process.stdout.isTTY) print(flags, documentOf(entry), visibleLines(entry.value))
  // A pipe gets the bytes as they are. Text ends with a line break, as from any other command.
  else if (isUtf8(entry.bytes) && !entry.value.endsWith('\n'))
    process.stdout.write(Buffer.from(`${entry.value}\n`))
  else process.stdout.write(entry.bytes)
  return true
}

/** Prints a line for each entry. All pages are read at the revision of the first. */
async function list(client: Client, prefix: string, flags: KeyFlags): Promise<boolean> {
  let { revision } = flags
  let after: string | undefined
  for (;;) {
    const page = await client.list(prefix, {
      limit: entriesPerPage,
      revision,
      after,
      stale: flags.stale,
    })
    for (const entry of page.entries) print(flags, documentOf(entry), lineOf(entry))
    if (!page.more) return true
    revision ??= page.revision
    after = page.entries.at(-1)?.key
    if (!(await readerCaughtUp())) return true
  }
}

async function watch(client: Client, key: string, flags: KeyFlags): Promise<boolean> {
  await untilInterrupted(async ({ signal }) => {
    const options = { prefix: flags.prefix, fromRevision: flags.revision, signal }
    for await (const change of await client.watch(key, options)) {
      print(flags, documentOf(change), `${change.revision}\t${change.kind}\t${lineOf(change)}`)
      if (!(await readerCaughtUp())) return
    }
  })
  return true
}

function lineOf({ key, value }: Entry): string {
  return `${oneLine(key)}\t${oneLine(value)}`
}

function documentOf({ key, value, bytes, ...rest }: Entry): object {
  return {
    key,
    ...(isUtf8(bytes) ? { value } : { base64: Buffer.from(bytes).toString('base64') }),
    ...rest,
  }
}

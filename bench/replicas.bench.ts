/**
 * Measures durable commands of `createReplica` on three processes, beside hashicorp/raft,
 * then how long a large state blocks the event loop, what waits for its snapshots, and then commands during an upgrade.
 * README.md has the method.
 * `--callers 1,16,256` and `--rounds N` set the load, and
 * `--parts commands,blocks,waits,upgrade` picks parts. `snapshots` is another name for `blocks`.
 * The part `waits` takes `--snapshots N` snapshots. `--baseline COMMIT` adds that commit to `commands` and `waits`.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { checkoutOf, commitNamed } from './earlier-commit.ts'
import { hashicorpRaft, Missing } from './peers/programs.ts'
import { refuse } from './refuse.ts'
import { compareCommands } from './replicas/command-costs.ts'
import { measureLargeSnapshots, shapes } from './replicas/large-snapshot.ts'
import { ReplicaGroup } from './replicas/replica-group.ts'
import { compareWaits } from './replicas/store-waits.ts'
import { measureUpgrade, migrations, printUpgradeHeading } from './replicas/upgrade.ts'
import { countFlag } from './service/count-flag.ts'
import { print } from './service/table.ts'
import { sized } from './size.ts'

const allParts = ['commands', 'blocks', 'waits', 'upgrade']
const { values } = parseArgs({
  options: {
    callers: { type: 'string', default: '1,16,256' },
    rounds: { type: 'string', default: sized('5', '1') },
    baseline: { type: 'string' },
    snapshots: { type: 'string', default: sized('10', '1') },
    parts: { type: 'string', default: allParts.join() },
  },
})
const callerCounts = values.callers.split(',').map((text) => countFlag('--callers', text))
const rounds = countFlag('--rounds', values.rounds)
const snapshots = countFlag('--snapshots', values.snapshots)
const parts = values.parts.split(',').map((part) => (part === 'snapshots' ? 'blocks' : part))
if (parts.some((part) => !allParts.includes(part)))
  refuse(`--parts is '${values.parts}': the parts are ${allParts.join(', ')}`)

type Program = readonly [name: string, command: readonly string[]]

function quorateIn(name: string, benchFolder: string, ...flags: string[]): Program {
  const script = join(benchFolder, 'replicas/replica-process.ts')
  return [name, [process.execPath, script, ...flags]]
}

function earlierPrograms(): Program[] {
  const name = values.baseline
  if (name === undefined) return []
  const commit = commitNamed(name)
  if (commit !== undefined) return [quorateIn(name, join(checkoutOf(commit), 'bench'))]
  print(`Skipped ${name}: git has no such commit.`)
  return []
}

function otherPrograms(): Program[] {
  const programs = earlierPrograms()
  try {
    const { name, path } = hashicorpRaft()
    programs.push([name, [path]])
  } catch (error) {
    if (!(error instanceof Missing)) throw error
    print(`Skipped hashicorp/raft: ${error.message}.`)
  }
  return programs
}

async function withGroups(
  programs: readonly Program[],
  measure: (groups: readonly ReplicaGroup[]) => Promise<void>,
): Promise<void> {
  const groups: ReplicaGroup[] = []
  try {
    for (const [name, command] of programs) {
      const group = await ReplicaGroup.start(name, command)
      groups.push(group)
      // Its ports are now in use, so the next group cannot pick them.
      await group.leader()
    }
    await measure(groups)
  } finally {
    await Promise.all(groups.map((group) => group.stop()))
  }
}

if (process.platform !== 'linux') print('Skipped: this needs Linux.')
else {
  const own = quorateIn('Quorate', import.meta.dirname)
  print(`Node.js ${process.versions.node}`)
  if (parts.includes('commands'))
    await withGroups([own, ...otherPrograms()], (groups) =>
      compareCommands(groups, callerCounts, rounds),
    )
  for (const shape of parts.includes('blocks') ? shapes : []) {
    const program = quorateIn('Quorate', import.meta.dirname, `--machine=${shape.machine}`)
    await withGroups([program], ([group]) => measureLargeSnapshots(group as ReplicaGroup, shape))
  }
  if (parts.includes('waits'))
    await withGroups([own, ...earlierPrograms()], (groups) => compareWaits(groups, snapshots))
  if (parts.includes('upgrade')) {
    printUpgradeHeading()
    for (const migration of migrations)
      await withGroups([own], ([group]) => measureUpgrade(group as ReplicaGroup, migration))
  }
}

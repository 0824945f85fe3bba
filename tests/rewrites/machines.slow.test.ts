import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { freePorts } from '@quorate/operating-system/free-ports'
import { createReplica, restoreReplica, testMachine } from 'quorate/cluster'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { type RewriteName, rewriteNames } from './testing/rewrites.ts'
import { input, type Program, rewrittenCopy } from './testing/rewritten-copy.ts'

type Machine = Parameters<typeof testMachine>[0]
type Options = Parameters<typeof testMachine>[1]
type Cases = Record<string, Options & { readonly machine: Machine }>

const load = (program: Program, rewrite: RewriteName) =>
  import(pathToFileURL(rewrittenCopy(program, rewrite)).href)

function passes({ machine, ...options }: Cases[string]): boolean {
  try {
    return testMachine(machine, { ...options, runs: 4, steps: 20 }) !== undefined
  } catch {
    return false
  }
}

function silenceWarnings(): void {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => emitWarning.mockRestore())
}

describe.for(rewriteNames)('%s', (rewrite) => {
  test('testMachine passes the correct machines, and no others', async () => {
    silenceWarnings()
    const program = { files: [input('machines.mjs')], ownNames: ['euros', 'bids', 'take', 'fee'] }
    const { correct, faulty }: Record<string, Cases> = await load(program, rewrite)
    const misjudged = (cases: Cases = {}, isCorrect: boolean) =>
      Object.entries(cases).flatMap(([name, one]) => (passes(one) === isCorrect ? [] : name))
    expect([...misjudged(correct, true), ...misjudged(faulty, false)]).toEqual([])
  })

  test("the example's machine passes", async () => {
    const files = ['examples/job-queue/queue-2.ts', 'examples/job-queue/queue-1.ts']
    const { machine } = await load({ files, ownNames: ['waiting', 'misses'] }, rewrite)
    const commands: Options['commands'] = {
      add: () => ['job'] as never,
      take: (random) => [random.below(1_000)] as never,
      finish: (random) => [random.below(4)] as never,
      requeue: () => [],
      retry: () => [],
    }
    expect(passes({ machine, commands })).toBe(true)
  })
})

async function open(directory: string, machine: Machine) {
  const warnings: string[] = []
  const replica = await createReplica({
    machine,
    members: (await freePorts(1)).map((port) => `127.0.0.1:${port}`),
    self: 0,
    directory,
    parameters: { electionTimeoutMs: 20, electionSpreadMs: 10, heartbeatMs: 5 },
    timeoutMs: 90_000,
    onEvent: ({ level, message }) => void (level === 'warning' && warnings.push(message)),
  })
  onTestFinished(() => replica.close())
  return Object.assign(replica, { warnings })
}

const storedMachines = { files: [input('stored-machines.mjs')] }

test.for(['till', 'dictionary', 'phases'])(
  'the data of the machine %s opens with every rewrite of that machine, and of no other',
  async (name) => {
    silenceWarnings()
    const folder = temporaryFolder()
    const [directory, from] = [join(folder, 'data'), join(folder, 'backup')]
    const { machine, call, changed } = (await load(storedMachines, 'as written')).stored[name]
    const writer = await open(directory, machine)
    await writer.run.change?.(...call)
    await writer.backup(from)
    await writer.close()
    for (const rewrite of rewriteNames) {
      const { stored } = await load(storedMachines, rewrite)
      const restores = (one: string) =>
        restoreReplica({ from, directory: temporaryFolder(), machine: stored[one].machine }).then(
          () => true,
          () => false,
        )
      expect.soft(await restores(name), rewrite).toBe(true)
      expect.soft(await restores('till'), `${rewrite}, as a till`).toBe(name === 'till')
      const replica = await open(directory, stored[name].machine)
      expect.soft(await replica.read((state) => state), rewrite).toEqual(changed)
      await replica.close()
    }
  },
)

/** The versions that run after a misspelt upgrade, and after a correct one. */
async function versionsAfterUpgrades(rewrite: RewriteName) {
  const { stored, upgrades } = await load(storedMachines, rewrite)
  const directory = temporaryFolder()
  const first = await open(directory, stored.till.machine)
  await first.run.change?.(3)
  await first.close()
  const versionWith = async (machine: Machine) => {
    const replica = await open(directory, machine)
    const version = () => replica.status().machine?.version
    const isDecided = () => replica.warnings.length > 0 || version() === 2
    await replica.ready()
    await expect.poll(isDecided, { timeout: 90_000, interval: 10 }).toBe(true)
    const decided = version()
    await replica.close()
    return decided
  }
  return [await versionWith(upgrades.misspelt), await versionWith(upgrades.correct)]
}

test('only the correct upgrade takes place, with every rewrite', async () => {
  const versions = await Promise.all(rewriteNames.map(versionsAfterUpgrades))
  for (const [index, rewrite] of rewriteNames.entries())
    expect.soft(versions[index], rewrite).toEqual([1, 2])
})

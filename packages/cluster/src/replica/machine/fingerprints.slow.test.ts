import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { RefusedError, UnknownOutcomeError } from '../../client/client-errors.ts'
import { pollOptions } from '../../testing/library-clients.ts'
import { prepareReplicas } from '../../testing/prepare-replicas.ts'
import { quickRaft } from '../../testing/start-cluster.ts'
import { recoverReplica } from '../recover-replica.ts'
import { DivergedError } from './on-divergence.ts'

type Sum = { total: number }
const sumWith = (add: (state: Sum, amount: number) => number) => ({
  state: { total: 0 },
  commands: { add },
})
const original = sumWith((state, amount) => (state.total += amount))
const renamed = sumWith((s, n) => (s.total += n))
const changed = sumWith((state, amount) => (state.total += 100 * amount))
const totalOf = ({ total }: Sum) => total
const poll = <Value>(read: () => Value) => expect.poll(read, pollOptions)
const closeAll = (replicas: { close(): Promise<void> }[]) =>
  Promise.all(replicas.map((one) => one.close()))
/** Leaves a log of which no hash covers any command, as a crash right after the commands does. */
const forgetHashes = (directory: string) => rmSync(`${directory}/machine.json`)
const refusal =
  /the text of the command 'add' is not the one.*release that ran these commands.*new version.*keepThisState/

describe('a replay that no hash covers', () => {
  async function afterCrash() {
    const cluster = await prepareReplicas(1, original)
    const first = await cluster.start(0)
    await first.run.add(5)
    await first.close()
    forgetHashes(`${cluster.folder}/0`)
    return cluster
  }

  test('is refused after kill -9 with a changed command, and the old code has the total', async () => {
    const { at, folder, start } = await prepareReplicas(1, original)
    const run = (add: string, call: string) => {
      writeFileSync(
        `${folder}/main.mjs`,
        `import { createReplica } from '${new URL('../create-replica.ts', import.meta.url)}'
        const machine = { state: { total: 0 }, commands: { add: ${add} } }
        const replica = await createReplica({ machine, members: ['${at(0)}'], self: 0, directory: '${folder}/0' })
        await replica.ready()
        console.log(await replica.${call})
        process.kill(process.pid, 'SIGKILL')`,
      )
      const args = [`${folder}/main.mjs`]
      return spawnSync(process.execPath, args, { encoding: 'utf8', timeout: pollOptions.timeout })
    }
    expect(run(String(original.commands.add), 'run.add(5)').stdout).toBe('5\n')
    const { status, stdout, stderr } = run(String(changed.commands.add), 'read((s) => s.total)')
    expect([status, stdout]).toEqual([1, ''])
    expect(stderr).toContain("the text of the command 'add' is not the one")
    expect(await (await start(0)).read(totalOf)).toBe(5)
  })

  test('is refused at every start, until keepThisState() accepts it', async () => {
    const { start } = await afterCrash()
    const refused = await start(0, { machine: renamed })
    await expect(refused.ready()).rejects.toThrow(refusal)
    await expect(refused.run.add(1)).rejects.toThrow(RefusedError)
    await refused.close()
    const again = await start(0, { machine: renamed })
    await expect(again.read(totalOf, { stale: true })).rejects.toThrow(refusal)
    await again.keepThisState()
    expect(await again.run.add(1)).toBe(6)
  })

  test('runs the old command if the change comes as a new version', async () => {
    const { start } = await afterCrash()
    const machine = { ...changed, version: 2, previous: original, migrate: (old: Sum) => old }
    const upgraded = await start(0, { machine })
    await upgraded.ready()
    await poll(() => upgraded.status().machine?.version).toBe(2)
    expect(await upgraded.run.add(1)).toBe(105)
  })

  test('is refused with another initial state', async () => {
    const { start } = await afterCrash()
    const replica = await start(0, { machine: { ...original, state: { total: 100 } } })
    await expect(replica.ready()).rejects.toThrow('the text of the initial state is not the one')
  })

  test("is refused in a recovery, and accepted with onDivergence: 'warn'", async () => {
    const { start, folder } = await afterCrash()
    const recovery = { from: `${folder}/0`, directory: `${folder}/new`, machine: changed }
    await expect(recoverReplica(recovery)).rejects.toThrow("the command 'add' is not the one")
    await recoverReplica({ ...recovery, machine: original })
    const warning = await start(0, { machine: changed, onDivergence: 'warn' })
    expect(await warning.read(totalOf)).toBe(500)
    expect(warning.warnings('divergence').join()).toMatch(refusal)
    // A look at the state, with several comparisons, does not make it the right one.
    await sleep(1_000)
    await warning.close()
    expect(await (await start(0)).read(totalOf)).toBe(5)
  })

  test('waits for the one replica that has the old code, which vouches only for a harmless edit', async () => {
    const { start, startThree, folder } = await prepareReplicas(3, original)
    const all = await startThree()
    await all[0].run.add(5)
    await closeAll(all)
    for (const index of [0, 1, 2]) forgetHashes(`${folder}/${index}`)

    const wrong = await Promise.all(
      [0, 1, 2].map((index) => start(index, { machine: index < 2 ? changed : original })),
    )
    await expect(wrong[0]?.ready()).rejects.toThrow(refusal)
    await expect(wrong[2]?.read(totalOf)).rejects.toThrow('has another text of a command')
    await closeAll(wrong)

    const [a] = await Promise.all([start(0, { machine: renamed }), start(1, { machine: renamed })])
    await poll(() => a.warnings('divergence').join()).toContain('Start any replica that is down')
    await start(2)
    await a.ready()
    expect(await a.read(totalOf)).toBe(5)
  })
})

test('an idle replica saves the hash of a large state without a comparison', async () => {
  const state = { total: 0, rows: Array.from({ length: 300_000 }, (_, id) => ({ id })) }
  const { start, folder } = await prepareReplicas(1, { ...original, state })
  const replica = await start(0)
  await replica.run.add(5)
  const saved = () => JSON.parse(readFileSync(`${folder}/0/machine.json`, 'utf8')).hashes
  await poll(saved).toMatchObject([{ commandsRun: 1, kind: 'own' }])
})

describe('a running replica with another text of a command', () => {
  test('answers once a peer has vouched, also while it closes', async () => {
    const { startThree } = await prepareReplicas(3, original)
    const [a, , canary] = await startThree((index) => (index === 2 ? { machine: renamed } : {}))
    const observed = canary.observe(totalOf)
    expect((await observed.next()).value).toBe(0)
    for (let total = 2; total <= 20; total += 2) {
      await a.run.add(1)
      expect(await canary.read(totalOf)).toBe(total - 1)
      expect(await canary.run.add(1)).toBe(total)
    }
    await a.run.add(1)
    await poll(async () => (await observed.next()).value).toBe(21)
    const pending = canary.run.add(1)
    await canary.close()
    expect(await pending).toBe(22)
    expect(canary.warnings('divergence')).toEqual([])
  })

  test('gives no caller a result that its peers have not computed, although the states are equal', async () => {
    type Jobs = { jobs: string[] }
    const queueWith = (takeAll: (state: Jobs) => string[]) => ({
      state: { jobs: [] } as Jobs,
      commands: { add: ({ jobs }: Jobs, job: string) => jobs.push(job), takeAll },
    })
    const { startThree } = await prepareReplicas(
      3,
      queueWith(({ jobs }) => jobs.splice(0)),
    )
    const machine = queueWith(({ jobs }) => jobs.splice(0).reverse())
    const [, , canary] = await startThree((index) => (index === 2 ? { machine } : {}))
    for (const job of ['a', 'b']) await canary.run.add(job)
    const [taken, added] = [canary.run.takeAll(), canary.run.add('c')]
    await expect(taken).rejects.toThrow('a peer has computed another result')
    expect([1, 3]).toContain(await added)
  })

  test('sets the fingerprint in a tie if it has started last, so that the other one can get the edit next', async () => {
    const { start, folder } = await prepareReplicas(2, original)
    const old = await start(0)
    await sleep(5)
    const both = [old, await start(1, { machine: renamed })]
    for (const one of both) await one.ready()
    await old.run.add(5)
    await closeAll(both)
    for (const index of [0, 1]) forgetHashes(`${folder}/${index}`)
    const [again] = await Promise.all([
      start(0, { machine: renamed }),
      start(1, { machine: renamed }),
    ])
    expect(await again.read(totalOf)).toBe(5)
  })

  test.each(['follower', 'leader'])('shows no wrong value as a %s, and stops', async (role) => {
    const { startThree } = await prepareReplicas(3, original)
    const errors: Error[] = []
    const leader = role === 'leader' ? 2 : 1
    const [healthy, , canary] = await startThree((index) => ({
      parameters: { ...quickRaft, electionTimeoutMs: index === leader ? 150 : 2_000 },
      machine: index === 2 ? changed : original,
      onFailure: (error) => void errors.push(error),
    }))
    const [own, theirs] = [canary.run.add(2), healthy.run.add(3)]
    own.catch(() => {})
    expect([3, 5]).toContain(await theirs)
    await expect(canary.read(totalOf)).rejects.toThrow(RefusedError)
    await expect(own).rejects.toThrow(UnknownOutcomeError)
    await poll(() => errors).toEqual([expect.any(DivergedError)])
    expect(errors[0]?.message).toContain("the text of the command 'add' is not the one")
    expect(await healthy.read(totalOf)).toBe(5)
  })
})

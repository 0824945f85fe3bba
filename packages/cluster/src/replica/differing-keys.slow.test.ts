import { renameSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { prepareReplicas } from '../testing/prepare-replicas.ts'
import { MachineStore } from './machine-store.ts'

/** Plants a bug: the first store that gets a command with this text changes a letter of it. */
function alterOnce(text: string): void {
  const { apply } = MachineStore.prototype
  const bug = vi.spyOn(MachineStore.prototype, 'apply')
  onTestFinished(() => bug.mockRestore())
  bug.mockImplementation(function (this: MachineStore<object>, command) {
    const offset = Buffer.from(command).indexOf(text)
    if (offset === -1) return apply.call(this, command)
    bug.mockRestore()
    return apply.call(this, Uint8Array.from(command).fill(0, offset, offset + 1))
  })
}

test('a replica whose keys differ fails, the others go on, and an empty directory replaces it', async () => {
  const { start, startThree, folder } = await prepareReplicas(3, { state: {}, commands: {} })
  const failures = new Map<number, Error>()
  const replicas = await startThree((index) => ({
    onFailure: (error) => void failures.set(index, error),
  }))
  alterOnce('lost')
  await replicas[0].put('lost', 'value')
  await eventually(async () => {
    // A backup begins a comparison.
    if (failures.size === 0) await replicas[0].backup(`${folder}/backup`)
    expect(failures.size).toBe(1)
  })
  const [[bad, error]] = [...failures] as [[number, Error]]
  expect(error.name).toBe('CorruptStoreError')
  expect(error.message).toMatch(/To repair the cluster, move .* 'join: true'$/)
  const healthy = replicas[(bad + 1) % 3] as (typeof replicas)[0]
  await healthy.put('after', '')
  expect(healthy.status().alarms).toEqual([])
  expect(healthy.warnings('divergence').join()).toContain(`from the store of node ${bad}`)

  await expect(start(bad)).rejects.toThrow('was found to differ')
  renameSync(`${folder}/${bad}`, `${folder}/corrupt`)
  const replacement = await start(bad, { join: true })
  await replacement.ready()
  expect(await replacement.get('lost')).toBe('value')
})

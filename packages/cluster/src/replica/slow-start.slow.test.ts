import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ClusterNode } from '../node/cluster-node.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { createReplica } from './create-replica.ts'
import { MachineFile } from './machine/machine-file.ts'
import { nodeOptionsOf } from './member-options.ts'

// Quorate 0.8 takes a peer that does not know this call for release 0.4, and then saves its state in a lossy format.
test('a replica that is still starting does not answer that it knows no machine', async () => {
  const members = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const folder = temporaryDirectory()
  const optionsOf = (self: number) => ({ members, self, directory: join(folder, `${self}`) })
  const peer = await ClusterNode.start(nodeOptionsOf(optionsOf(0)), { failed() {} })
  onTestFinished(() => peer.stop())

  // A slow disk keeps the replica between its first connection and the start of its machine.
  let finishWrite = () => {}
  const slowWrite = new Promise<void>((resolve) => {
    finishWrite = resolve
  })
  const { close } = MachineFile.prototype
  const spy = vi.spyOn(MachineFile.prototype, 'close')
  spy.mockImplementationOnce(function (this: MachineFile) {
    return slowWrite.then(() => close.call(this))
  })
  onTestFinished(() => spy.mockRestore())
  const machine = { state: { total: 0 }, commands: { add: () => 1 } }
  const starting = createReplica({ ...optionsOf(1), machine, onEvent() {} })
  onTestFinished(async () => await (await starting).close())
  await vi.waitFor(() => expect(peer.transport.connected()).toEqual([1]), { timeout: 30_000 })

  const call = (method: string) => peer.transport.calls.call(1, method, new Uint8Array(), 30_000)
  const answer = call('machine.capabilities').then(
    (bytes) => JSON.parse(Buffer.from(bytes).toString()),
    (error: Error) => error.message,
  )
  // Calls arrive in order, so the first has arrived once the second is answered.
  await call('storage.labels')
  finishWrite()
  expect(await answer).toEqual({ 1: ['add'] })
  await expect(call('no such call')).rejects.toThrow('does not know this call')
})

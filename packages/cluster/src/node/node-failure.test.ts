import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { Disk } from '../storage/disk.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { explainFailure } from './node-failure.ts'

function explained(start: Promise<unknown>) {
  return start.catch((error) => explainFailure(error, { directory: 'DIR', bind: 'HOST' }))
}

test('a port in use, or a file in place of the directory, gets a one-line error', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.start(0)
  expect(await explained(nodes.start(1, `--id 0 --nodes ${nodes.address(0)}`))).toEqual({
    line: expect.stringMatching(/^port \d+ of HOST is in use/),
    exitCode: 2,
  })
  writeFileSync(nodes.directory(2), '')
  expect(await explained(nodes.start(2))).toEqual({
    line: expect.stringMatching(/^cannot use /),
    exitCode: 2,
  })
})

test('a non-local address gets a one-line error; an unknown error is not translated', async () => {
  const error = Object.assign(new Error('listen'), { code: 'EADDRNOTAVAIL', syscall: 'listen' })
  expect(await explained(Promise.reject(error))).toEqual({
    line: 'cannot listen on HOST (EADDRNOTAVAIL): give --bind an address of this machine',
    exitCode: 2,
  })
  expect(await explained(Promise.reject(new TypeError('a bug')))).toBeUndefined()
})

test('a full disk gets a one-line error, and the node starts once there is space', async () => {
  class FullDisk extends Disk {
    override rename(): Promise<void> {
      return Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' }))
    }
  }
  const nodes = await LocalNodes.prepare()
  expect(await explained(nodes.start(0, '', { disk: new FullDisk() }))).toEqual({
    line: expect.stringMatching(/^the disk of DIR is full/),
    exitCode: 70,
  })
  expect((await nodes.start(0)).host.isRunning).toBe(true)
})

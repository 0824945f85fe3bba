import { expect, test } from 'vitest'
import { ReceiveBuffer } from './receive-buffer.ts'
import { SendBuffer } from './send-buffer.ts'

function record(type: number, length: number): Buffer {
  const header = Buffer.from([type, 3, 3, length >> 8, length & 255])
  return Buffer.concat([header, Buffer.alloc(length, 1)])
}

/** Sends a handshake and a megabyte of data, and lists the calls and the reads in their order. */
function transfer(signatureBytes: number): string[] {
  const steps: string[] = []
  const windows: number[] = []
  const receiver = new ReceiveBuffer((bytes) => windows.push(bytes))
  const sender = new SendBuffer((bytes) => {
    steps.push('write')
    receiver.add(bytes)
  })
  const data = Array.from({ length: 64 }, () => record(0x17, 16_384))
  sender.write(Buffer.from('STARTTLS'), () => {})
  sender.write(record(0x16, 200), () => {})
  sender.write(Buffer.concat([record(0x17, signatureBytes), ...data]), () => steps.push('done'))
  while (!receiver.isEmpty) {
    const { length } = receiver.read()
    steps.push(length === signatureBytes + 5 ? 'read the signature' : `read ${length}`)
    for (const bytes of windows.splice(0)) for (const done of sender.openWindow(bytes)) done()
  }
  return steps
}

test('the length of a signature changes no write, read or window', () => {
  const steps = transfer(70)
  expect(steps).toContain('done')
  expect(transfer(72)).toEqual(steps)
})

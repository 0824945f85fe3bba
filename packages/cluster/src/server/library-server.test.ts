import { encode } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { writeFrame } from '../network/frame-writer.ts'
import { clientOf } from '../testing/library-clients.ts'
import { rawClient, startSingleNode } from '../testing/single-node.ts'
import { methods } from '../wire/etcd-api.ts'
import { ClientFrame } from '../wire/frames.ts'

const id = fc.nat(2)
const body = fc.uint8Array({ maxLength: 12, max: 40 })
const method = fc.constantFrom(
  methods.range,
  methods.put,
  methods.transaction,
  methods.watch,
  methods.leaseKeepAlive,
  methods.snapshot,
  'other',
)
const requestId = fc.option(fc.record({ client: fc.maxSafeNat(), sequence: fc.nat(2) }), {
  nil: undefined,
})
const kind = fc.constantFrom('hello', 'token', 'call', 'open', 'message', 'close')
const frame = fc
  .record({
    kind,
    id,
    body,
    method,
    name: requestId,
    needsLeader: fc.boolean(),
    version: id,
    token: fc.string(),
  })
  .map((fields) => encode(ClientFrame, fields))

test('random frames and malformed bytes affect only their own connection', async () => {
  const { options, failures } = await startSingleNode(1)
  const client = clientOf([options.clientPort])
  await client.put('kept', 'yes')
  await fc.assert(
    fc.asyncProperty(
      fc.array(frame, { maxLength: 30, size: 'max' }),
      fc.uint8Array(),
      async (frames, noise) => {
        const { socket } = rawClient(options.clientPort)
        const closed = new Promise((resolve) => socket.on('close', resolve))
        for (const bytes of frames) writeFrame(socket, bytes)
        expect(await client.get('kept')).toBe('yes')
        writeFrame(socket, noise)
        socket.write(Uint8Array.of(0, 0xff, 0xff, 0xff))
        await closed
      },
    ),
    { numRuns: 50 },
  )
  expect(failures).toEqual([])
})

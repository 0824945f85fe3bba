import { expect, test } from 'vitest'
import { defaultMaxFrameBytes, PeerCalls } from './peer-calls.ts'

test('a response that would not fit into a frame fails its call', async () => {
  const frameSizes: number[] = []
  const send = (from: number) => (to: number, frame: Uint8Array) => {
    frameSizes.push(frame.length)
    nodes[to]?.receive(from, Uint8Array.from(frame))
  }
  const nodes: PeerCalls[] = [0, 1].map(
    (node) =>
      new PeerCalls(
        send(node),
        () => true,
        () => false,
      ),
  )
  nodes[1]?.serve('large', () => new Uint8Array(defaultMaxFrameBytes))
  await expect(nodes[0]?.call(1, 'large', new Uint8Array(), 60_000)).rejects.toThrow('too large')
  expect(Math.max(...frameSizes)).toBeLessThan(100)
})

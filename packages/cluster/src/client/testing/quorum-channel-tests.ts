import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { decode } from '@quorate/protocol-api'
import { protocolNamed } from 'quorate/protocols'
import { expect, onTestFinished, test, vi } from 'vitest'
import { clientOf } from '../../testing/library-clients.ts'
import { startCluster } from '../../testing/start-cluster.ts'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { ensureClientKey } from '../../wire/client-keys.ts'
import { RequestOutcome, SignedReply, signedMethod } from '../../wire/signed-messages.ts'
import { Link } from '../link.ts'

const earlySnapshots: Record<string, Record<string, number>> = {
  pbft: { checkpointInterval: 4, logWindow: 8 },
  tendermint: { snapshotBlocks: 4 },
  hotstuff: { checkpointBlocks: 8 },
}

export async function startByzantineCluster(
  protocol: string,
  byzantine: readonly number[],
  attack = 'equivocates',
  parameters = {},
) {
  const cluster = await startCluster({
    protocol,
    nodes: 4,
    parameters: {
      ...protocolNamed(protocol)?.defaultParameters?.(4, 150_000, {}),
      ...earlySnapshots[protocol],
      ...parameters,
    },
    program: new URL('../../testing/byzantine-node.ts', import.meta.url),
    flags: (node) => [`--attack=${byzantine.includes(node) ? attack : ''}`],
  })
  const ports = cluster.clientAddresses.map(({ port }) => port)
  const keys = cluster.keysDirectory as string
  return { cluster, ports, keys, client: clientOf(ports, { keys }) }
}

export function testForgedReplies(protocol: string, attack: string): void {
  test(`${protocol}: a node that forges replies and ${attack} cannot deceive the client`, async () => {
    const { client, ports, keys } = await startByzantineCluster(protocol, [0], attack)
    expect(await client.put('k', 'one')).toEqual({ revision: 2 })
    expect(await client.get('k')).toBe('one')
    expect(await client.compareAndSet('k', 'one', 'two')).toBe(true)
    expect(await client.compareAndSet('k', 'one', 'three')).toBe(false)
    await expect(client.put('k', 'x'.repeat(70_000))).rejects.toThrow('too large')

    const stranger = temporaryDirectory()
    ensureClientKey(stranger)
    copyFileSync(join(keys, 'public-keys'), join(stranger, 'public-keys'))
    await expect(clientOf(ports, { keys: stranger }).put('k', 'mine')).rejects.toThrow(
      'client-keys',
    )
    await expect(clientOf(ports).get('k')).rejects.toThrow('Byzantine')
    await expect((await client.watch('k')).next()).rejects.toThrow('Byzantine')
    expect(() => clientOf(ports.slice(1), { keys })).toThrow('the cluster has 4 nodes')
    // Each reply is then signed with another key than the expected one.
    await expect(clientOf(ports.toReversed(), { keys }).delete('none')).rejects.toThrow(
      'does not sign with the key',
    )

    expect((await client.list('')).entries).toMatchObject([{ key: 'k', value: 'two' }])
    expect(await client.delete('k')).toBe(true)
  })
}

export function testReplayedWrite(protocol: string): void {
  test(`${protocol}: a write that is replayed after its session has expired does not run again`, async () => {
    const { client, ports, keys } = await startByzantineCluster(protocol, [3], 'forges-requests', {
      maxSessions: 2,
    })
    const spy = vi.spyOn(Link.prototype, 'call')
    onTestFinished(() => spy.mockRestore())
    await client.put('k', 'first')
    const requests = new Set(spy.mock.calls.map(([, body]) => body).filter(({ length }) => length))
    const links = [...new Set(spy.mock.contexts as Link[])]
    for (const value of ['second', 'third']) await clientOf(ports, { keys }).put('k', value)

    const outcomes: RequestOutcome[] = []
    for (const request of requests) {
      const replies = await Promise.all(
        links.map((link) => link.call(signedMethod, request, 10_000)),
      )
      outcomes.push(
        ...replies.map((reply) => decode(RequestOutcome, decode(SignedReply, reply).verdict)),
      )
    }
    expect(await client.entry('k')).toMatchObject({ value: 'third', version: 3 })
    expect(outcomes).toContainEqual({ kind: 'refused', reason: 'session expired' })
  })
}

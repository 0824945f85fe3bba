import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import type { Address } from '../network/address.ts'
import { parseAddress } from '../network/address.ts'
import { handshakeTimeoutMs, maxHandshakeBytes } from '../network/handshake.ts'
import { dialPeer, type NodeTls } from '../network/tls.ts'

interface MemberList {
  readonly header: { readonly member_id: string }
  readonly members: readonly { readonly ID: string; readonly peerURLs: readonly string[] }[]
}

/**
 * Resolves a client address to the member's peer address, since users usually know the client port. A peer
 * port closes the connection on this HTTP request, and is then returned unchanged.
 */
export async function peerAddressOf(
  address: Address,
  tls: NodeTls | undefined,
  timeoutMs = handshakeTimeoutMs,
): Promise<Address> {
  // The peers may use TLS although the client ports do not. The peer port's certificate is verified either way.
  const attempts = tls ? [tls, undefined] : [undefined]
  const answers = await Promise.all(attempts.map((each) => askPort(address, each, timeoutMs)))
  return answers.find((answer) => answer !== address) ?? address
}

async function askPort(
  address: Address,
  tls: NodeTls | undefined,
  timeoutMs: number,
): Promise<Address> {
  const question = request({
    ...address,
    method: 'POST',
    path: '/v3/cluster/member/self',
    headers: { 'content-type': 'application/json' },
    createConnection: () => dialPeer(address, tls, () => {}),
    signal: AbortSignal.timeout(timeoutMs),
  }).on('error', () => {})
  try {
    const [response] = (await once(question.end('{}'), 'response')) as [IncomingMessage]
    if (response.statusCode !== 200) return address
    let body = ''
    for await (const chunk of response) {
      body += chunk
      if (body.length > maxHandshakeBytes) return address
    }
    const { header, members } = JSON.parse(body) as MemberList
    return (
      parseAddress(members.find(({ ID }) => ID === header.member_id)?.peerURLs[0] ?? '') ?? address
    )
  } catch {
    return address
  } finally {
    question.destroy()
  }
}

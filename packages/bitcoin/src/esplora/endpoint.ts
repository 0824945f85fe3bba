import type { Identifier } from '@quorate/bitcoin-rules'
import type { MempoolIndex } from '../electrum/mempool-index.ts'
import { HttpError } from '../http/http-server.ts'
import type { RegtestNode } from '../node/regtest-node.ts'

export interface EsploraRequest {
  readonly node: RegtestNode
  readonly mempool: MempoolIndex
  /** Runs a method of JSON-RPC. */
  readonly call: (method: string, parameters: readonly unknown[]) => Promise<unknown>
  readonly query: URLSearchParams
  readonly body: string
}

/**
 * Handlers by method and path, such as `GET tx/:txid`. Each gets the segments that stand for the path's
 * variables. A string is sent as text, bytes as they are, and anything else as JSON.
 */
export type Endpoints = {
  readonly [route: string]: (request: EsploraRequest, ...variables: string[]) => unknown
}

export function hashIn(segment: string): Identifier {
  if (/^[\da-f]{64}$/i.test(segment)) return segment.toLowerCase()
  throw new HttpError(400, 'Invalid hex string')
}

export function numberIn(segment: string): number {
  if (/^\d{1,10}$/.test(segment)) return Number(segment)
  throw new HttpError(400, 'Invalid number')
}

export function notFound(message: string): never {
  throw new HttpError(404, message)
}

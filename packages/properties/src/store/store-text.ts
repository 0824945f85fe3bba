import type { Answer } from '@quorate/state-machines/etcd/answer'
import { calls } from '@quorate/state-machines/etcd/calls'
import {
  type DeleteResponse,
  deleteResponse,
  type KeyValue,
  type PutResponse,
  putResponse,
  type RangeResponse,
  type TransactionResponse,
  transactionResponse,
} from '@quorate/state-machines/etcd/messages'

/**
 * The store's responses as text. The checkers compare a response's text with the model's and show both if
 * they differ, so it must hold every field that the model predicts.
 */
export const refusedText = 'refused'

export function pairText(pair: KeyValue): string {
  const { key, value, createRevision, modRevision, version, lease } = pair
  if (version === 0) return `delete ${key} (revision ${modRevision})`
  const leased = lease === 0n ? '' : `, lease ${lease}`
  return `${key}=${value} (revision ${modRevision}, created ${createRevision}, version ${version}${leased})`
}

export function rangeText({ kvs, count, more }: RangeResponse): string {
  const found = kvs.map(pairText).join(', ') || 'nothing'
  return `${found}${count === kvs.length ? '' : ` of ${count} keys`}${more ? ' and more' : ''}`
}

export function putText({ prevKv }: Pick<PutResponse, 'prevKv'>): string {
  return prevKv ? `put over ${pairText(prevKv)}` : 'put'
}

export function deleteText({ deleted, prevKvs }: DeleteResponse): string {
  return [`deleted ${deleted}`, ...prevKvs.map(pairText)].join(', ')
}

export function transactionText(succeeded: boolean, answers: readonly string[]): string {
  return `${succeeded ? 'succeeded' : 'failed'} [${answers.join('; ')}]`
}

/** The response to a command that went through the log. */
export function writeAnswerText(call: number, { code, body }: Answer): string {
  if (code !== 0) return refusedText
  if (call === calls.put) return putText(putResponse.decode(body))
  if (call === calls.delete) return deleteText(deleteResponse.decode(body))
  return call === calls.transaction ? branchText(transactionResponse.decode(body)) : 'done'
}

function branchText({ succeeded, responses }: TransactionResponse): string {
  const answers = responses.map((response) => {
    const { responseRange, responsePut, responseDeleteRange, responseTxn } = response
    if (responseRange) return rangeText(responseRange)
    if (responsePut) return putText(responsePut)
    if (responseDeleteRange) return deleteText(responseDeleteRange)
    return responseTxn ? branchText(responseTxn) : 'nothing'
  })
  return transactionText(succeeded, answers)
}

import { type Html, html } from '@quorate/reports/diagram/html'
import { HttpError } from '../http/http-server.ts'
import type { NetworkStatus } from '../network/network-status.ts'

/** Regtest's page shows no address of its own, so it may go on with any other regtest node. */
export const regtestIdentity = 'regtest'

export function identityOf({ genesis, address }: NetworkStatus): string {
  return `${genesis}.${address}`
}

/** A page can stay open while another node takes over its port, so each form names the node that has served it. */
export function nodeField(identity: string): Html {
  return html`<input type="hidden" name="node" value="${identity}">`
}

/**
 * A program that posts without a page need not name the node.
 * @throws HttpError if the form is from another node's page
 */
export function checkNodeField(form: URLSearchParams, identity: string): void {
  if ((form.get('node') ?? identity) !== identity)
    throw new HttpError(
      409,
      'Nothing was done, because this form is from the page of another node. Open the page of the node that runs now.',
    )
}

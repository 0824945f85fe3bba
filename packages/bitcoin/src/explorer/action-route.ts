import { tokenInQuery, withToken } from '@quorate/operating-system/page-token'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { NotReversible } from '../control-errors.ts'
import { HttpError, type HttpRoute, readBody } from '../http/http-server.ts'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import { parseCoins } from '../network/coin-amount.ts'
import type { NetworkControls } from '../network/network-controls.ts'
import { PaymentRefused } from '../network/network-errors.ts'
import { checkNodeField, identityOf } from './node-field.ts'

const maxKeyLength = 200

/** Handles the forms and buttons of a private network's node. Each leads back to the node's page. */
export function actionRoute(controls: NetworkControls): HttpRoute {
  const actions = new Map<string, (field: (name: string) => string) => unknown>([
    ['pay', (field) => payOnce(controls, field)],
    ['hash-rate', (field) => controls.setHashRate(Number(field('rate') || Number.NaN))],
    ['connection', (field) => controls.setOnline(field('online') !== 'false')],
    ['take-back', (field) => controls.takeBack(field('id'))],
    ['give-up', () => controls.giveUp()],
    [
      'dismiss',
      (field) => {
        const payment = controls.payment(field('id'))
        if (payment?.state === 'undone') controls.dismissedAlerts.add(payment.id)
      },
    ],
  ])
  const prefix = '/explorer/'
  const handle: HttpRoute['handle'] = async (request, response, { pathname, searchParams }) => {
    const name = pathname.slice(prefix.length)
    const action = actions.get(name)
    if (action === undefined) throw new HttpError(404, 'Not Found')
    const form = new URLSearchParams(await readBody(request))
    checkNodeField(form, identityOf(controls.status()))
    try {
      await action((key) => (form.get(key) ?? searchParams.get(key) ?? '').trim())
    } catch (error) {
      if (![RangeError, PaymentRefused, NotReversible].some((type) => error instanceof type))
        throw error
      const outcome = name === 'pay' ? 'Nothing was paid. ' : ''
      throw new HttpError(400, `${outcome}${capitalize((error as Error).message)}.`)
    }
    await controls.node.settled()
    response.writeHead(303, { Location: withToken('/', tokenInQuery(request)) }).end()
  }
  return { prefix, method: 'POST', handle }
}

/** The form has an idempotency key, so that a double click or a retry after a lost response pays once. */
async function payOnce(controls: NetworkControls, field: (name: string) => string): Promise<void> {
  const [key, address] = [field('key'), field('to')]
  checkAddress(address)
  if (key.length > maxKeyLength)
    throw new RangeError(`the form's key has more than ${maxKeyLength} characters`)
  await controls.pay(address, parseCoins(field('amount')), key || undefined)
}

/** Beginners often enter a name, and the decoder would tell them that its checksum is wrong. */
function checkAddress(address: string): void {
  try {
    scriptOfAddress(address, 'regtest')
  } catch (error) {
    if (!(error instanceof AddressError)) throw error
    throw new RangeError(
      /^bcrt1/i.test(address)
        ? 'the address is mistyped or incomplete. Copy the whole address again'
        : 'that is not an address of this network. Ask the payee for their address, which begins with bcrt1, or choose them under “Miners”',
    )
  }
}

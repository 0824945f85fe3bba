import { pageScript } from './page-script.ts'

/** The browser script of a private network's node. It submits forms without navigating, and copies the address. */
export const networkScript: string = `${pageScript}
/** Submits a form. Returns undefined if the page's node has not answered. */
async function post(action, { target, submitter }) {
  const body = new URLSearchParams(new FormData(target, submitter))
  const answer = await request(action, { method: 'POST', body, redirect: 'manual' })
  if (answer === undefined) return undefined
  setSilent(false)
  const { response, text } = answer
  return { isDone: response.type === 'opaqueredirect', status: response.status, text }
}

// The second click of a double click would undo "Go offline", or press a button that has just moved there.
document.addEventListener('click', (event) => {
  if (event.detail > 1 && event.target.closest('button')) event.preventDefault()
})

byId('controls').addEventListener('submit', async (event) => {
  event.preventDefault()
  const action = event.submitter.formAction
  const answer = await post(action, event)
  if (answer === undefined) return
  complain(answer.text)
  await refresh()
  if (isReplaced || !answer.isDone || !action.includes('/take-back')) return
  if (byId('race')) byId('race').scrollIntoView({ block: 'nearest' })
  else location.assign('/#race')
})

let receiptTimer
function showReceipt(text, className = '') {
  clearTimeout(receiptTimer)
  if (!isReplaced) Object.assign(byId('receipt'), { textContent: text, className })
}

/**
 * The key and the fields of a payment whose outcome the page has not heard. The node pays a form with the same key and
 * fields only once. The tab's storage keeps them across a reload.
 */
let unsettled
let isPaying = false
/** The node's own words for why it does not know the outcome. They stay until the node is back. */
let failure
const storageKey = 'unsettled payment of ' + ownNode
const retryAdvice = 'It is safe to press Pay again on the unchanged form: the node makes this payment only once.'

function setUnsettled(fields) {
  unsettled = fields
  try {
    if (fields) sessionStorage.setItem(storageKey, JSON.stringify(fields))
    else sessionStorage.removeItem(storageKey)
  } catch {
    // A browser may forbid storage. The form then keeps its key until the page is closed or reloaded.
  }
}

function restoreUnsettled({ elements }) {
  try {
    unsettled = JSON.parse(sessionStorage.getItem(storageKey)) ?? undefined
  } catch {
    return
  }
  if (unsettled === undefined) return
  // A link such as “Pay this miner” has asked for another payee.
  if (![unsettled.to, ''].includes(elements.to.value)) {
    elements.key.value = unsettled.key
    return showReceipt(earlierPayment(), 'fault')
  }
  for (const [name, value] of Object.entries(unsettled)) elements[name].value = value
  showUnsettled()
}

const fieldsOf = ({ elements: { key, to, amount } }) => ({ key: key.value, to: to.value, amount: amount.value })
const isUnchanged = () => JSON.stringify(fieldsOf(byId('pay'))) === JSON.stringify(unsettled)

const earlierPayment = () =>
  'Your earlier payment of ' + unsettled.amount + ' to …' + unsettled.to.trim().slice(-6) +
  ' may have been made. Look for it under “Your payments”.'

function showUnsettled() {
  if (unsettled === undefined || isPaying) return
  const state = isSilent() ? 'The node does not answer.' : 'The node answers again.'
  const cause = failure ?? state + ' The payment may have been made.'
  showReceipt(isUnchanged() ? cause + ' ' + retryAdvice : earlierPayment(), 'fault')
}

async function pay(event) {
  event.preventDefault()
  if (isPaying) return
  const { action, elements } = event.target
  const earlier = unsettled
  const isRetry = isUnchanged()
  isPaying = true
  setUnsettled(fieldsOf(event.target))
  showReceipt('Waiting for the node…')
  const answer = await post(action, event)
  isPaying = false
  if (isReplaced) return
  const isKnown = answer?.isDone || answer?.status === 400
  failure = isKnown ? undefined : answer?.text
  if (!isKnown) return showUnsettled()
  if (!answer.isDone) {
    // The refusal of a changed form says nothing about the earlier payment, which still needs the key.
    setUnsettled(isRetry ? undefined : earlier)
    return showReceipt(unsettled ? answer.text + ' ' + earlierPayment() : answer.text, 'fault')
  }
  setUnsettled(undefined)
  elements.key.value = crypto.getRandomValues(new Uint32Array(4)).join()
  elements.amount.value = ''
  // The first attempt may have paid long ago, and a reorg may have undone that payment since.
  showReceipt(isRetry
    ? 'The node has recorded this payment once. See under “Your payments” whether it counts.'
    : 'You have made the payment. Follow it under “Your payments”.')
  receiptTimer = setTimeout(showReceipt, 10000, '')
  await refresh()
}

if (byId('pay')) {
  restoreUnsettled(byId('pay'))
  byId('pay').addEventListener('submit', pay)
  byId('pay').addEventListener('input', showUnsettled)
  document.addEventListener('silencechange', () => {
    if (!isSilent()) failure = undefined
    showUnsettled()
  })
}

byId('copy')?.removeAttribute('hidden')
byId('copy')?.addEventListener('click', async ({ target }) => {
  try {
    await navigator.clipboard.writeText(byId('address').textContent)
    target.textContent = 'Copied'
  } catch {
    getSelection().selectAllChildren(byId('address'))
    target.textContent = 'Selected'
  }
  setTimeout(() => (target.textContent = 'Copy'), 2000)
})
`

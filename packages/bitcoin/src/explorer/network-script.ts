import { pageScript } from './page-script.ts'

/** The browser script of a private network's node. It submits forms without navigating, and copies the address. */
export const networkScript: string = `${pageScript}
/** Returns what went wrong, or an empty string. */
async function post(action, { target, submitter }, ifSilent) {
  const body = new URLSearchParams(new FormData(target, submitter))
  const response = await fetch(action, { method: 'POST', body, redirect: 'manual' }).catch(() => undefined)
  if (response === undefined) return ifSilent
  return response.type === 'opaqueredirect' ? '' : await response.text()
}

// The second click of a double click would undo "Go offline", or press a button that has just moved there.
document.addEventListener('click', (event) => {
  if (event.detail > 1 && event.target.closest('button')) event.preventDefault()
})

byId('controls').addEventListener('submit', async (event) => {
  event.preventDefault()
  const action = event.submitter.formAction
  const problem = await post(action, event, silence)
  complain(problem)
  await refresh()
  if (problem !== '' || !action.includes('/take-back')) return
  if (byId('race')) byId('race').scrollIntoView({ block: 'nearest' })
  else location.assign('/#race')
})

let receiptTimer
function showReceipt(text, className = '') {
  clearTimeout(receiptTimer)
  Object.assign(byId('receipt'), { textContent: text, className })
}

byId('pay')?.addEventListener('submit', async (event) => {
  event.preventDefault()
  const { action, elements } = event.target
  showReceipt('')
  const problem = await post(action, event, 'The node does not answer. Check your payments before you pay again.')
  if (problem !== '') return showReceipt(problem, 'fault')
  elements.key.value = crypto.getRandomValues(new Uint32Array(4)).join()
  elements.amount.value = ''
  showReceipt('You have made the payment. Follow it under “Your payments”.')
  receiptTimer = setTimeout(showReceipt, 10000, '')
  await refresh()
})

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

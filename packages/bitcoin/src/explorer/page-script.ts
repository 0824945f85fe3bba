/**
 * The browser script of all pages, which also work without it. It refetches the page twice a second and
 * updates what has changed.
 */
export const pageScript = `
const byId = (id) => document.getElementById(id)
const silence = 'The node does not answer. This is what it showed last.'
const requestTimeoutMs = 5000
const nodeOf = (page) => page.querySelector('[name=node]')?.value
const ownNode = nodeOf(document)
let isReplaced = false

function complain(text) {
  if (byId('problem').textContent !== text) byId('problem').textContent = text
}

const isSilent = () => document.body.classList.contains('silent')

function setSilent(isSilentNow) {
  if (isSilentNow === isSilent()) return
  document.body.classList.toggle('silent', isSilentNow)
  complain(isSilentNow ? silence : '')
  document.dispatchEvent(new Event('silencechange'))
}

/** Removes all that the page has said about its node. Coins that are paid to the old address may be lost. */
function showReplaced() {
  isReplaced = true
  document.title = 'Out of date · Quorate'
  document.querySelector('[role=search]').remove()
  document.querySelector('main').replaceChildren(byId('replaced').content)
}

/** Firefox cancels a page's requests as soon as a navigation begins. Their failure says nothing about the node. */
let navigations = 0
addEventListener('beforeunload', () => void navigations++)

/**
 * Makes every request of the script. A suspended node accepts connections and never answers, hence the timeout.
 * Returns the response, its text and, for HTML, its page. Returns undefined if the page's node has not answered.
 */
async function request(url, options) {
  const navigationsBefore = navigations
  const answer = await fetch(url, { ...options, signal: AbortSignal.timeout(requestTimeoutMs) })
    .then(async (response) => ({ response, text: await response.text() }))
    .catch(() => undefined)
  if (isReplaced) return undefined
  if (answer === undefined) return navigations === navigationsBefore ? void setSilent(true) : undefined
  const { response, text } = answer
  const isPage = response.headers.get('Content-Type')?.startsWith('text/html')
  const page = isPage ? new DOMParser().parseFromString(text, 'text/html') : undefined
  // Another node refuses the page's token with 401, and its forms with 409.
  if ([401, 409].includes(response.status) || (page && nodeOf(page) !== ownNode)) return void showReplaced()
  return { response, text, page }
}

const aim = (element) => element?.getAttribute?.('href') ?? element?.getAttribute?.('formaction')

/** A link or a button is never reused for another target, and a row is identified by its first link. */
function keyOf(node) {
  const target = aim(node.matches?.('li, tr') ? node.querySelector('a') : node)
  return [node.nodeName, node.id, target].join()
}

/** Changes the children in place, so that selections, the focus and a click in progress survive. */
function patch(parent, next) {
  const unused = [...parent.childNodes].map((node) => ({ node, key: keyOf(node) }))
  const children = [...next.childNodes].map((child) => {
    const key = keyOf(child)
    const index = unused.findIndex((old) => old.key === key)
    if (index < 0) return child
    const [{ node }] = unused.splice(index, 1)
    if (node.isEqualNode(child)) return node
    if (node.nodeType !== Node.ELEMENT_NODE) return Object.assign(node, { data: child.data })
    for (const name of node.getAttributeNames()) if (!child.hasAttribute(name)) node.removeAttribute(name)
    for (const { name, value } of child.attributes) node.setAttribute(name, value)
    patch(node, child)
    return node
  })
  for (const { node } of unused) node.remove()
  for (const [i, child] of children.entries())
    if (parent.childNodes[i] !== child) parent.insertBefore(child, parent.childNodes[i] ?? null)
}

/** The keyboard stays on the link or button that it was on, if that is still there. */
function update(part, next) {
  if (part.innerHTML === next.innerHTML) return
  const focused = part.querySelector(':focus')
  patch(part, next)
  if (focused === null || focused === document.activeElement) return
  const same = [...part.querySelectorAll('a, button')].find((one) => aim(one) === aim(focused))
  const target = same ?? byId('moment')
  target.focus({ preventScroll: true })
}

let lastAsked = 0
let lastShown = 0

async function refresh(isWanted = () => true) {
  if (isReplaced) return
  const turn = ++lastAsked
  const answer = await request(location.href)
  if (answer === undefined || turn < lastShown) return
  const { page } = answer
  setSilent(page === undefined)
  if (page === undefined || !isWanted()) return
  lastShown = turn
  // A payment that was unknown has arrived, and its page has fields.
  if (page.getElementById('settings') && !byId('settings')) return location.reload()
  document.title = page.title
  for (const part of page.querySelectorAll('[data-live]')) update(byId(part.id), part)
}

/** A page that does not follow the chain still asks, to notice that its node has stopped or was replaced. */
async function follow() {
  if (!document.hidden) await refresh(() => byId('follow').checked)
  if (!isReplaced) setTimeout(follow, 500)
}

byId('settings')?.addEventListener('input', async ({ target }) => {
  if (!target.checkValidity()) return
  const address = new URL(location.href)
  address.searchParams.set(target.name, target.value)
  history.replaceState(null, '', address)
  await refresh()
})

setTimeout(follow, 500)
`

/** On regtest, the script also submits the buttons without navigating. */
export const regtestScript: string = `${pageScript}
document.querySelector('.actions').addEventListener('submit', async (event) => {
  event.preventDefault()
  const body = new URLSearchParams(new FormData(event.target))
  const answer = await request(event.submitter.formAction, { method: 'POST', body })
  if (answer === undefined) return
  const { response, text } = answer
  setSilent(false)
  if (!response.redirected) return complain(text)
  complain('')
  if (new URL(response.url).pathname === location.pathname) await refresh()
  else location.assign(response.url)
})
`

/**
 * The browser script of all pages, which also work without it. It refetches the page twice a second and
 * updates what has changed.
 */
export const pageScript = `
const byId = (id) => document.getElementById(id)
const silence = 'The node does not answer. This is what it showed last.'
let newest = 0

function complain(text) {
  if (byId('problem').textContent !== text) byId('problem').textContent = text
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

async function refresh() {
  const turn = ++newest
  const text = await fetch(location.href).then((response) => response.text()).catch(() => undefined)
  if (turn !== newest) return
  if (text === undefined) return complain(silence)
  if (byId('problem').textContent === silence) complain('')
  const next = new DOMParser().parseFromString(text, 'text/html')
  // A payment that was unknown has arrived, and its page has fields.
  if (next.getElementById('settings') && !byId('settings')) return location.reload()
  document.title = next.title
  for (const part of next.querySelectorAll('[data-live]')) update(byId(part.id), part)
}

async function follow() {
  if (byId('follow').checked && !document.hidden) await refresh()
  setTimeout(follow, 500)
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
  const response = await fetch(event.submitter.formAction, { method: 'POST', body }).catch(() => undefined)
  if (!response?.redirected) return complain(response ? await response.text() : silence)
  complain('')
  if (new URL(response.url).pathname === location.pathname) await refresh()
  else location.assign(response.url)
})
`

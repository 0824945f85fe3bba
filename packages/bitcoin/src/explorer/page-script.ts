/**
 * The explorer's browser script. The pages work without it. It refetches the page twice a second and
 * replaces the parts that have changed, and it submits forms without navigating.
 */
export const pageScript = `
const byId = (id) => document.getElementById(id)
const silence = 'The node does not answer. This is what it showed last.'
let newest = 0

function complain(text) {
  if (byId('problem').textContent !== text) byId('problem').textContent = text
}

/** The keyboard stays on the link or button that it was on, if that is still there. */
function replace(part, next) {
  if (part.innerHTML === next.innerHTML) return
  const aim = (element) => element.href ?? element.formAction
  const focused = part.querySelector(':focus')
  part.replaceChildren(...next.childNodes)
  if (focused === null) return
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
  for (const part of next.querySelectorAll('[data-live]')) replace(byId(part.id), part)
}

async function follow() {
  if (byId('follow').checked && !document.hidden) await refresh()
  setTimeout(follow, 500)
}

document.querySelector('.actions').addEventListener('submit', async (event) => {
  event.preventDefault()
  const body = new URLSearchParams(new FormData(event.target))
  const response = await fetch(event.submitter.formAction, { method: 'POST', body }).catch(() => undefined)
  if (!response?.redirected) return complain(response ? await response.text() : silence)
  complain('')
  if (new URL(response.url).pathname === location.pathname) await refresh()
  else location.assign(response.url)
})

byId('settings')?.addEventListener('input', async ({ target }) => {
  if (!target.checkValidity()) return
  const address = new URL(location.href)
  address.searchParams.set(target.name, target.value)
  history.replaceState(null, '', address)
  await refresh()
})

setTimeout(follow, 500)
`

import { keepToken } from '@quorate/operating-system/browser-token'

const browserToken = `(${String(keepToken)})(window, 'quorate-node-token')`

/**
 * Precedes the script of a node's page, and gives that script a `fetch` that sends the token. The token is read once:
 * if another node takes over the port, an open page must not act on that node with a token from another tab.
 */
export const sendTokenScript: string = `
const pageToken = ${browserToken}
const fetch = (url, options) =>
  window.fetch(url, { ...options, mode: 'same-origin', headers: { ...options?.headers, authorization: 'token ' + pageToken } })
`

/**
 * Runs in the head of the page that answers a navigation without the token. If the browser has the token, the script
 * writes the requested page in place of the rest of the document. The address never shows the token, and a stale token
 * cannot cause a loop.
 */
export const continueScript: string = `{
  // The node has refused any token in this address, so that token must not replace the stored one.
  const address = new URL(location.href)
  if (address.searchParams.has('token')) {
    address.searchParams.delete('token')
    history.replaceState(null, '', address)
  }

  const token = ${browserToken}
  if (token !== undefined) {
    // A synchronous request blocks the parser. The browser therefore shows the previous page until the new one is
    // there, and then scrolls as after any navigation.
    const request = new XMLHttpRequest()
    request.open('GET', address, false)
    request.setRequestHeader('authorization', 'token ' + token)
    request.send()
    const isPage = request.getResponseHeader('content-type').startsWith('text/html')
    const markup = isPage ? request.responseText : new Option(request.responseText).innerHTML
    // The rest of the document ends up inside the template, which the browser does not show.
    if (request.status !== 401) document.write(markup + '<template>')
  }
}
`

/* The landing page's address is also the lab's, if it has `?embed=1` or a fragment other than a figure's. Shared links rely on that. */
function forwardToLab() {
  const { href, search, hash } = location
  const isLabAddress = href.includes('#') && !hash.startsWith('#figure-')
  // A run's fragment works in introduction.html, so readers may try it on this page too.
  if (/^#run(=|%3d)/i.test(hash)) location.replace(`sandbox.html${hash}`)
  else if (isLabAddress || new URLSearchParams(search).get('embed') === '1')
    location.replace(`lab.html${search}${hash}`)
}

forwardToLab()
addEventListener('hashchange', forwardToLab)

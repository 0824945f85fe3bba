/* A page that has moved has a link for each section that went elsewhere. Any other fragment stays as it is. */
const section = document.getElementById(location.hash.slice(1))
const target = new URL((section ?? document.querySelector('a')).href)
if (!section && !target.hash) target.hash = location.hash
location.replace(target)

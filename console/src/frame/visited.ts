// The router keeps scroll positions in the tab under their addresses, which name a tenant's pipelines and searches.

export const forgetVisited = (): void => sessionStorage.removeItem('vue-router:scroll');

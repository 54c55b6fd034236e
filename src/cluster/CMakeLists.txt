varpulis_library(cluster DEPS hosting tenancy net)

varpulis_library(cluster DEPS hosting tenancy transfer net mqtt APART legacy_backup.cpp)
